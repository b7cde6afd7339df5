//! The hook around each call.

use std::cell::Cell;
use std::fmt;
use std::sync::Arc;

use super::error::{Error, Result};
use crate::cluster::trace::{AfterCall, Hook, Trace};
use crate::rt::callback;

/// One call, as the function of [`Config::hook`](super::Config::hook) sees it.
pub struct CallInfo(Arc<Trace>);

impl CallInfo {
    /// The name of the operation, as in the metrics: `kv_put`.
    pub fn operation(&self) -> &'static str {
        self.0.operation.to_str().unwrap_or_default()
    }

    /// The URL of the endpoint that has answered, or else of the last one that was tried. It has no credentials.
    pub fn endpoint(&self) -> Option<String> {
        self.0.endpoint().as_deref().map(str::to_owned)
    }

    /// The number of attempts at an endpoint: 0 before the call, and 1 if its only request needed no failover.
    pub fn attempts(&self) -> u32 {
        self.0.attempts()
    }

    /// Sends the header `traceparent` of W3C Trace Context with the call's requests.
    ///
    /// # Errors
    ///
    /// The text is not of the form `00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01`.
    pub fn set_traceparent(&self, traceparent: &str) -> Result<()> {
        self.0.set_traceparent(traceparent).map_err(Error)
    }
}

impl fmt::Debug for CallInfo {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("CallInfo").field("operation", &self.operation()).finish_non_exhaustive()
    }
}

pub(super) fn of<A>(before: impl Fn(&CallInfo) -> A + Send + Sync + 'static) -> Hook
where
    A: FnOnce(&CallInfo, Option<&Error>) + Send + 'static,
{
    unless_nested(move |trace| {
        let call = CallInfo(trace.clone());
        let after = invoke(|| before(&call));
        Box::new(move |error| invoke(|| after(&call, error.map(Error).as_ref())))
    })
}

thread_local! {
    static IS_IN_HOOK: Cell<bool> = const { Cell::new(false) };
}

/// Leaves out the calls that a hook makes, which would otherwise call it for ever.
pub(crate) fn unless_nested(before: impl Fn(&Arc<Trace>) -> AfterCall + Send + Sync + 'static) -> Hook {
    Arc::new(move |trace: &Arc<Trace>| -> AfterCall {
        if IS_IN_HOOK.get() { Box::new(|_| ()) } else { before(trace) }
    })
}

/// Runs the application's half of a hook.
pub(crate) fn invoke<T>(function: impl FnOnce() -> T) -> T {
    struct Restore(bool);
    impl Drop for Restore {
        fn drop(&mut self) {
            IS_IN_HOOK.set(self.0);
        }
    }
    let _restore = Restore(IS_IN_HOOK.replace(true));
    callback::inside(function)
}
