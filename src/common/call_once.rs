//! Passes an `FnOnce` to a non-generic function without allocating.

use super::error::{Error, Result};
use super::status::Status;

/// Holds an `FnOnce` so that it can be called through `&mut dyn FnMut`: `&mut |x| body.take()?(x)`.
///
/// A generic parameter would compile the receiving function once per closure, and `Box<dyn FnOnce>` would allocate.
pub struct CallOnce<F>(Option<F>);

impl<F> CallOnce<F> {
    pub fn new(function: F) -> CallOnce<F> {
        CallOnce(Some(function))
    }

    /// Returns the function. A second call is a bug, and returns an internal error.
    pub fn take(&mut self) -> Result<F> {
        self.0.take().ok_or_else(called_twice)
    }
}

#[cold]
#[inline(never)]
fn called_twice() -> Error {
    Error::new(Status::Internal, "a call was to be made twice")
}
