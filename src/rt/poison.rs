//! Marks a client as unusable after a panic, because its state is then unknown.

use std::sync::{Arc, OnceLock};

use crate::common::error::{Error, Result};
use crate::common::log::{Level, Log};
use crate::common::status::Status;
use crate::ffi::panics;

#[derive(Default)]
pub struct Poison {
    panic: OnceLock<Error>,
    log: Log,
}

impl Poison {
    pub fn new(log: Log) -> Poison {
        Poison { panic: OnceLock::new(), log }
    }

    /// Records a panic. Only the first one is kept.
    pub fn set(&self, panic: &Error) {
        // Omit the outcome: it describes the call that panicked, not the calls that are rejected later.
        let _ = self.panic.set(Error::new(Status::Panic, panic.message()));
    }

    pub fn check(&self) -> Result<()> {
        self.panic.get().map_or(Ok(()), |panic| Err(panic.clone()))
    }

    /// Wraps a task that has no caller. If it panics, the panic is logged and reported to later calls.
    pub fn guard<F: Future<Output = ()>>(self: &Arc<Self>, task: F) -> impl Future<Output = ()> + use<F> {
        let poison = Arc::clone(self);
        panics::then(task, move |result| {
            if let Err(panic) = result {
                poison.set(&panic);
                poison.log.write(Level::Error, panic.message());
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;
    use std::time::Instant;

    use super::*;
    use crate::common::error::Outcome;
    use crate::rt::park::wait_until;

    #[test]
    fn a_task_that_panics_is_told_to_the_log_and_to_the_next_caller() {
        let written = Arc::new(Mutex::new(Vec::new()));
        let sink = written.clone();
        let log =
            Log::new(Level::Error, Arc::new(move |_, text: &str| sink.lock().expect("lock").push(text.to_owned())));
        let poison = Arc::new(Poison::new(log));
        poison.check().expect("not poisoned");
        wait_until(poison.guard(async { panic!("the sky falls") }), Some(Instant::now())).expect("it ends");
        let error = poison.check().expect_err("poisoned");
        assert!(
            error.message().contains("the sky falls") && error.message().contains(concat!(file!(), ":")),
            "{error}"
        );
        assert_eq!(*written.lock().expect("lock"), [error.message()]);
    }

    #[test]
    fn what_a_write_may_have_done_is_not_said_of_the_calls_after_it() {
        let poison = Poison::default();
        poison.set(&Error::new(Status::Panic, "first").with_outcome(Outcome::MaybeApplied));
        poison.set(&Error::new(Status::Panic, "second"));
        let error = poison.check().expect_err("poisoned");
        assert_eq!((error.message(), error.outcome()), ("first", Outcome::NotApplied));
    }
}
