//! A hook that records each call, and gives it a `traceparent`.

use std::ffi::c_void;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{self, ThreadId};

use ::etcd_client::capi::border::call_view::etcd_call;
use ::etcd_client::capi::client::hook::*;

use crate::{Config, c, text};

pub const TRACEPARENT: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

/// What the second half of the hook has seen.
#[derive(Debug, PartialEq, Eq)]
pub struct HookedCall {
    pub operation: String,
    pub endpoint: Option<String>,
    pub attempts: i64,
    pub status: i32,
    pub thread: ThreadId,
}

impl Config {
    pub fn hook(self) -> (Config, Receiver<HookedCall>) {
        self.with_hook(true)
    }

    pub fn hook_without_traceparent(self) -> (Config, Receiver<HookedCall>) {
        self.with_hook(false)
    }

    fn with_hook(self, sets_traceparent: bool) -> (Config, Receiver<HookedCall>) {
        unsafe extern "C" fn before(_: *mut c_void, call: *mut etcd_call) {
            // SAFETY: the call is alive, and so are the strings.
            unsafe {
                etcd_call_set_traceparent(call, c(TRACEPARENT).as_ptr());
                etcd_call_set_traceparent(call, c(&format!("{TRACEPARENT}\r\nrefused: yes")).as_ptr());
            }
        }
        unsafe extern "C" fn after(sender: *mut c_void, call: *mut etcd_call) {
            // SAFETY: the user data is the sender below, and the call is alive.
            _ = unsafe {
                (*sender.cast::<Sender<HookedCall>>()).send(HookedCall {
                    operation: text(etcd_call_operation(call)).unwrap_or_default(),
                    endpoint: text(etcd_call_endpoint(call)),
                    attempts: etcd_call_attempts(call),
                    status: etcd_call_status(call),
                    thread: thread::current().id(),
                })
            };
        }
        unsafe extern "C" fn free(sender: *mut c_void) {
            // SAFETY: the library calls this once, with the box below.
            drop(unsafe { Box::from_raw(sender.cast::<Sender<HookedCall>>()) });
        }
        let (sender, receiver) = channel::<HookedCall>();
        let sender = Box::into_raw(Box::new(sender)).cast();
        // SAFETY: the configuration is alive, and the library owns the sender.
        (
            self.change(|config| unsafe {
                etcd_config_set_hook(config, sets_traceparent.then_some(before), Some(after), sender, Some(free))
            }),
            receiver,
        )
    }
}
