//! What a hook and the metrics learn about one call of the application. A client that has asked for neither, nor for
//! lazy futures, makes no `Trace`.

use std::ffi::CStr;
use std::sync::Arc;

use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;

/// Runs before a call, and returns what runs after it.
pub type Hook = Arc<dyn Fn(&Arc<Trace>) -> AfterCall + Send + Sync>;

/// Gets the call's error, if it has failed.
pub type AfterCall = Box<dyn FnOnce(Option<Error>) + Send>;

pub struct Trace {
    /// The name of the C function, without `etcd_` and `_async`.
    pub operation: &'static CStr,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    traceparent: Option<Arc<String>>,
    attempts: u32,
    endpoint: Option<Arc<str>>,
}

impl Trace {
    pub fn new(operation: &'static CStr) -> Trace {
        Trace { operation, state: Mutex::default() }
    }

    /// Takes only the form of W3C Trace Context, so the text cannot add anything else to a request.
    pub fn set_traceparent(&self, text: &str) -> Result<()> {
        let is_hex = |field: &str| field.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
        if !text.split('-').map(str::len).eq([2, 32, 16, 2]) || !text.split('-').all(is_hex) {
            let why = "must be 2, 32, 16 and 2 lower-case hexadecimal digits, with a hyphen between them";
            return Err(Error::invalid_argument("traceparent", why));
        }
        self.state.lock().traceparent = Some(Arc::new(text.to_owned()));
        Ok(())
    }

    pub fn traceparent(&self) -> Option<Arc<String>> {
        self.state.lock().traceparent.clone()
    }

    /// Adds one of the call's requests.
    pub fn record(&self, attempts: u32, last_endpoint: Option<&Arc<str>>) {
        let mut state = self.state.lock();
        state.attempts = state.attempts.saturating_add(attempts);
        state.endpoint = last_endpoint.cloned().or(state.endpoint.take());
    }

    pub fn attempts(&self) -> u32 {
        self.state.lock().attempts
    }

    pub fn endpoint(&self) -> Option<Arc<str>> {
        self.state.lock().endpoint.clone()
    }
}
