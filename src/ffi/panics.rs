//! Converts panics to errors with a message and location, so that they neither unwind into C nor print.

use std::cell::{Cell, RefCell};
use std::panic;
use std::panic::{AssertUnwindSafe, PanicHookInfo};
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};

use crate::common::error::Error;
use crate::common::status::Status;

thread_local! {
    static DEPTH: Cell<u32> = const { Cell::new(0) };
    static LAST: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Runs `body` and converts a panic to an error.
pub fn catch<T>(body: impl FnOnce() -> T) -> Result<T, Error> {
    silently(|| panic::catch_unwind(AssertUnwindSafe(body))).map_err(|_| last_panic())
}

#[cold]
#[inline(never)]
fn last_panic() -> Error {
    // The thread-local may already be destroyed if the thread is exiting.
    let last = LAST.try_with(|last| last.borrow_mut().take()).ok().flatten();
    let place = last.unwrap_or_else(|| "at an unknown place".into());
    let text = format!("a bug in libetcd_client {}: panic {place}; please report it", env!("CARGO_PKG_VERSION"));
    Error::new(Status::Panic, text)
}

/// Like `catch`, for a future: passes its output, or the panic of a poll, to `last`. Not an async block, which would be
/// larger, because many idle tasks each hold one.
pub fn then<F: Future, T>(future: F, last: impl FnOnce(Result<F::Output, Error>) -> T) -> impl Future<Output = T> {
    Caught { future, last: Some(last) }
}

pin_project_lite::pin_project! {
    struct Caught<F, L> {
        #[pin]
        future: F,
        // `None` after completion.
        last: Option<L>,
    }
}

impl<F: Future, T, L: FnOnce(Result<F::Output, Error>) -> T> Future for Caught<F, L> {
    type Output = T;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        let this = self.project();
        let ended = match catch(|| this.future.poll(context)) {
            Ok(Poll::Pending) => return Poll::Pending,
            Ok(Poll::Ready(result)) => Ok(result),
            Err(panic) => Err(panic),
        };
        this.last.take().map_or(Poll::Pending, |last| Poll::Ready(last(ended)))
    }
}

/// Runs library code, recording its panics instead of printing them. The host's panics still go to its own hook.
pub fn silently<T>(body: impl FnOnce() -> T) -> T {
    struct Leave;
    impl Drop for Leave {
        fn drop(&mut self) {
            DEPTH.with(|depth| depth.set(depth.get().saturating_sub(1)));
        }
    }
    enter();
    let _leave = Leave;
    body()
}

/// Not inlined, because each exported function would have several copies.
#[inline(never)]
fn enter() {
    install_hook();
    DEPTH.with(|depth| depth.set(depth.get().saturating_add(1)));
}

/// Runs a host callback from library code, so that its panics go to the host's hook.
pub fn as_the_host<T>(body: impl FnOnce() -> T) -> T {
    struct Return(u32);
    impl Drop for Return {
        fn drop(&mut self) {
            DEPTH.with(|depth| depth.set(self.0));
        }
    }
    let _return = Return(DEPTH.with(|depth| depth.replace(0)));
    body()
}

/// Does not use `Once`: a child forked during the installation would wait for it forever.
fn install_hook() {
    static IS_INSTALLED: AtomicBool = AtomicBool::new(false);
    if IS_INSTALLED.load(Ordering::Relaxed) || IS_INSTALLED.swap(true, Ordering::Relaxed) {
        return;
    }
    let previous = panic::take_hook();
    panic::set_hook(Box::new(move |info| if DEPTH.with(Cell::get) > 0 { record(info) } else { previous(info) }));
}

fn record(info: &PanicHookInfo<'_>) {
    let payload = info.payload();
    // A formatted message may quote an argument, which may be a secret.
    let unquoted = |text: &String| text.split_once('`').map_or(text.as_str(), |(before, _)| before).to_owned();
    let fixed = payload.downcast_ref::<&str>().map(|text| (*text).to_owned());
    let text = fixed.or_else(|| payload.downcast_ref().map(unquoted));
    let message = text.unwrap_or_else(|| "without a message".to_owned());
    let place =
        info.location().map(|location| format!("at {}:{}: ", location.file(), location.line())).unwrap_or_default();
    let _ = LAST.try_with(|last| *last.borrow_mut() = Some(format!("{place}{message}")));
}

#[cfg(test)]
mod tests {
    use std::task::{Context, Poll, Waker};

    use super::*;

    fn poll_once<F: Future>(future: F) -> Option<F::Output> {
        match std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(output) => Some(output),
            Poll::Pending => None,
        }
    }

    fn caught<F: Future>(future: F) -> impl Future<Output = Result<F::Output, Error>> {
        then(future, |result| result)
    }

    #[test]
    fn a_panic_becomes_an_error_with_its_message_and_place() {
        let error = catch(|| panic!("the sky falls")).expect_err("a panic");
        assert_eq!(error.status(), Status::Panic);
        assert!(error.message().contains("the sky falls") && error.message().contains("panics.rs:"), "{error}");
    }

    #[test]
    fn a_panic_message_omits_quoted_text() {
        let secret = "correct-horse".to_owned();
        let error = catch(|| secret.split_at(99).0.len()).expect_err("no such place");
        assert!(!error.message().contains("horse"), "{error}");
        let error = catch(|| panic!("byte index 9 is out of bounds of `{secret}`")).expect_err("a panic");
        assert!(error.message().contains("out of bounds of ") && !error.message().contains("horse"), "{error}");
    }

    #[test]
    fn what_does_not_panic_is_passed_on() {
        assert_eq!(catch(|| 7).ok(), Some(7));
        assert_eq!(poll_once(caught(async { 7 })).and_then(Result::ok), Some(7));
    }

    #[test]
    fn a_future_that_panics_when_resumed_becomes_an_error_too() {
        let (sender, receiver) = tokio::sync::oneshot::channel::<()>();
        let mut future = Box::pin(caught(async {
            let _ = receiver.await;
            panic!("the sky falls");
        }));
        assert!(poll_once(future.as_mut()).is_none(), "it waits first");
        drop(sender);
        let error = poll_once(future).expect("an end").expect_err("a panic");
        assert!(error.message().contains("the sky falls") && error.message().contains("panics.rs:"), "{error}");
    }

    #[test]
    fn a_panic_at_the_end_of_a_thread_is_caught_as_well() {
        struct Late;
        impl Drop for Late {
            fn drop(&mut self) {
                assert!(catch(|| panic!("late")).is_err());
            }
        }
        thread_local! { static LATE: Late = const { Late }; }
        std::thread::spawn(|| {
            LATE.with(|_| {});
            assert!(catch(|| panic!("early")).is_err());
        })
        .join()
        .expect("no panic");
    }
}
