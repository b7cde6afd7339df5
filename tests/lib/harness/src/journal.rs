//! A log callback that keeps its lines.

use std::ffi::{CStr, c_char, c_void};
use std::sync::{Arc, Mutex};

use ::etcd_client::capi::client::log::etcd_config_set_log;

use crate::Config;

type Lines = Mutex<Vec<(i32, String)>>;

/// Keeps what is logged.
#[derive(Default)]
pub struct Journal(Arc<Lines>);

impl Journal {
    pub fn new() -> Journal {
        Journal(Arc::default())
    }

    /// Logs up to `level` into this journal.
    pub fn on(&self, config: Config, level: i32) -> Config {
        let lines = Arc::into_raw(Arc::clone(&self.0)).cast_mut().cast();
        // SAFETY: the configuration is alive, and the lines live until they are dropped.
        config.change(|config| unsafe { etcd_config_set_log(config, level, Some(write), lines, Some(release)) })
    }

    pub fn lines(&self) -> Vec<(i32, String)> {
        self.0.lock().expect("the lines").clone()
    }

    /// How many hold its lines: the journal itself, and each callback that the library has not released.
    pub fn holders(&self) -> usize {
        Arc::strong_count(&self.0)
    }

    /// The lines of exactly this level.
    pub fn texts(&self, level: i32) -> Vec<String> {
        self.lines().into_iter().filter(|line| line.0 == level).map(|line| line.1).collect()
    }
}

unsafe extern "C" fn write(lines: *mut c_void, level: i32, message: *const c_char) {
    // SAFETY: the user data are the journal's lines, and the message is a C string.
    let (lines, message) = unsafe { (&*lines.cast::<Lines>(), CStr::from_ptr(message)) };
    lines.lock().expect("the lines").push((level, message.to_str().expect("UTF-8").to_owned()));
}

unsafe extern "C" fn release(lines: *mut c_void) {
    // SAFETY: the counterpart of `into_raw`, called once.
    drop(unsafe { Arc::from_raw(lines.cast_const().cast::<Lines>()) });
}
