//! Interrupts the closing of a session or registration when the application frees its handle.

use std::time::Duration;

use crate::client::dispatcher::Dispatcher;
use crate::cluster::caller::Boxed;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::hold::{End, Hold};

/// Lasts until the handle is freed, even if its object has been closed.
pub struct HandleLife(Hold);

impl Default for HandleLife {
    fn default() -> HandleLife {
        HandleLife(Hold::until(Duration::MAX))
    }
}

impl HandleLife {
    pub fn end(&self) {
        self.0.end(End::Released);
    }

    /// Runs `call` with one deadline for all its requests, and ends it with `Status::Closed` if the handle is freed.
    pub fn limit(&self, dispatcher: Dispatcher, call: Box<dyn FnOnce(Dispatcher) -> Boxed<()>>) -> Boxed<()> {
        let (hold, dispatcher) = (self.0.clone(), dispatcher.with_shared_deadline());
        let call = call(dispatcher.with_context(Some(hold.context(dispatcher.caller.context.as_ref()))));
        Box::pin(async move {
            match call.await {
                Err(error) if error.status().is_interruption() && hold.ended().is_some() => {
                    let text = "the object was freed while it was being closed; its lease is revoked in the background";
                    Err(Error::new(Status::Closed, text).with_outcome(error.outcome()))
                }
                result => result,
            }
        })
    }
}
