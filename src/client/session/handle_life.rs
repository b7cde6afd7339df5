//! Interrupts the closing of a session or registration when the application frees its handle.

use std::time::Duration;

use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::hold::{End, Hold};

/// Lasts until the handle is freed, even if its object has been closed.
#[derive(Clone)]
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

    /// Makes a write that has one deadline for all its requests, and ends with `Status::Closed` if the handle is freed.
    pub fn limit<F: Future<Output = Result<()>> + Send>(
        self,
        body: impl FnOnce(Dispatcher) -> F + Send + 'static,
    ) -> Call<()> {
        let call = Call::write(|dispatcher| async move {
            let (hold, dispatcher) = (self.0, dispatcher.with_shared_deadline());
            match body(dispatcher.with_context(Some(hold.context(dispatcher.caller.context.as_ref())))).await {
                Err(error) if error.status().is_interruption() && hold.ended().is_some() => {
                    let text = "the object was freed while it was being closed; its lease is revoked in the background";
                    Err(Error::new(Status::Closed, text).with_outcome(error.outcome()))
                }
                result => result,
            }
        });
        call.native()
    }
}
