//! The client as C holds it: guarded against forks and panics.

use std::ffi::CStr;
use std::sync::Arc;

use crate::client::Client;
use crate::client::call::Call;
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::ffi::{panics, process};
use crate::rt::context::Context;

/// A client, guarded against use after a fork or a panic.
pub struct ClientHandle {
    pub(crate) client: Arc<Client>,
    /// The process that created the client. A forked child must not use the parent's locks and sockets.
    pub(crate) process: u32,
}

impl ClientHandle {
    pub(crate) fn is_inherited(&self) -> bool {
        self.process != process::id()
    }

    /// Runs a call, unless the client was inherited through fork or poisoned by a panic.
    pub(crate) fn call<T>(&self, body: impl FnOnce(&Arc<Client>) -> Result<T>) -> Result<T> {
        self.call_even_if_poisoned(|client| {
            client.poison().check()?;
            body(client)
        })
    }

    /// Runs a blocking call between the two halves of the hook.
    pub(crate) fn run<T: Send + 'static>(
        &self,
        operation: &'static CStr,
        mut call: Call<T>,
        context: Option<&Context>,
    ) -> Result<T> {
        let after = self.client.trace(operation, &mut call);
        let result = self.client.run(call, context);
        if let Some(after) = after {
            after(result.as_ref().err().map(|error| self.redact(error.clone())));
        }
        result
    }

    /// Like `call`, for closing and stopping, which must also work after a panic.
    pub(crate) fn call_even_if_poisoned<T>(&self, body: impl FnOnce(&Arc<Client>) -> Result<T>) -> Result<T> {
        if self.is_inherited() {
            return Err(Error::new(Status::Forked, "the client was made before fork(); make a new one in the child"));
        }
        self.poison_on_panic(|| body(&self.client))
    }

    /// Runs `body`, and poisons the client if it panics or returns a panic error.
    pub(crate) fn poison_on_panic<T>(&self, body: impl FnOnce() -> Result<T>) -> Result<T> {
        panics::catch(body).and_then(|result| result).map_err(|error| self.on_error(error))
    }

    #[inline(never)]
    fn on_error(&self, error: Error) -> Error {
        if error.status() == Status::Panic {
            self.client.poison().set(&error);
        }
        self.redact(error)
    }

    /// Removes secrets from an error before the application sees it.
    pub(crate) fn redact(&self, error: Error) -> Error {
        self.client.redact(error)
    }
}

/// What is known about a call when its result is handed to C.
#[derive(Clone, Copy)]
pub(crate) struct Finished<'a> {
    pub(crate) owner: &'a Arc<ClientHandle>,
    pub(crate) is_write: bool,
}

impl Finished<'_> {
    /// For a result that cannot be handed over. The call has succeeded, so a write has been applied.
    pub(crate) fn after_success(self, error: Error) -> Error {
        if self.is_write { error.with_outcome(Outcome::Applied) } else { error }
    }

    /// Catches a panic, after which the outcome of a write is unknown.
    pub(crate) fn catch<T>(self, body: impl FnOnce() -> Result<T>) -> Result<T> {
        panics::catch(body).and_then(|result| result).map_err(|error| match error.status() {
            Status::Panic if self.is_write => error.with_outcome(Outcome::MaybeApplied),
            _ => error,
        })
    }
}
