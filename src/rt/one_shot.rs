//! Runs a call that belongs to no client on a temporary runtime.

use tokio::runtime::{Builder, Handle};

use super::{callback, thread};
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::ffi::panics;

/// The stack size of the thread that is used when the calling thread cannot run a runtime.
const STACK_SIZE: usize = 512 << 10;

/// Runs `future` to completion on the calling thread if possible, otherwise on a new thread.
pub fn block_on<T: Send + 'static>(future: impl Future<Output = T> + Send + 'static) -> Result<T> {
    callback::check_may_block()?;
    if can_start_runtime() {
        return drive(future);
    }
    thread::run_with_stack("etcd-client", STACK_SIZE, move || drive(future))?
}

/// False inside another runtime, and after thread-local storage is destroyed, as in an exit handler or the destructor
/// of a C++ global.
pub fn can_start_runtime() -> bool {
    // tokio's own storage looks intact if the thread has never used it, and a runtime also needs the standard library's.
    Handle::try_current().is_err_and(|error| error.is_missing_context()) && has_thread_storage()
}

/// Whether the standard library still has its storage for this thread.
pub fn has_thread_storage() -> bool {
    panics::catch(std::thread::current).is_ok()
}

fn drive<T>(future: impl Future<Output = T>) -> Result<T> {
    let built = Builder::new_current_thread().enable_io().enable_time().build();
    let runtime =
        built.map_err(|error| Error::new(Status::Internal, format!("cannot start a runtime for the call: {error}")))?;
    let result = runtime.block_on(future);
    runtime.shutdown_background();
    Ok(result)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_works_with_and_without_a_foreign_runtime_and_not_in_a_callback() {
        assert_eq!(block_on(async { 7 }).ok(), Some(7));
        let foreign = Builder::new_current_thread().build().expect("a runtime");
        assert_eq!(foreign.block_on(async { block_on(async { 8 }).ok() }), Some(8));
        let inside = callback::inside(|| block_on(async { 9 }));
        assert_eq!(inside.expect_err("it would block").status(), Status::WouldDeadlock);
    }
}
