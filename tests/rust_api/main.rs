//! The rules of the Rust API: executors, cancellation, drops and forks. Its examples run as documentation tests.

mod admin;
mod calls;
mod config;
mod coordination;
mod keys;
mod kv;
mod manual;
mod watchers;

use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::thread::{self, Thread};
use std::time::Duration;

use etcd_client::{Client, Config};
use etcd_test_support::EtcdServer;

const PATIENCE: Duration = Duration::from_secs(30);

fn client_of(server: &EtcdServer) -> Client {
    Client::new(Config::new().endpoints([server.endpoint()])).unwrap()
}

/// An executor that has nothing of tokio.
fn block_on<F: IntoFuture>(future: F) -> F::Output {
    struct Unpark(Thread);
    impl Wake for Unpark {
        fn wake(self: Arc<Self>) {
            self.0.unpark();
        }
    }
    let waker = Waker::from(Arc::new(Unpark(thread::current())));
    let mut future = pin!(future.into_future());
    loop {
        match future.as_mut().poll(&mut Context::from_waker(&waker)) {
            Poll::Ready(output) => return output,
            Poll::Pending => thread::park(),
        }
    }
}

/// Runs `child` in a forked process, and returns whether it has returned true there.
fn holds_in_a_child(child: impl FnOnce() -> bool) -> bool {
    // SAFETY: the child uses only the library, and leaves by `_exit`.
    let pid = unsafe { libc::fork() };
    if pid == 0 {
        // SAFETY: it has no preconditions.
        unsafe { libc::_exit(i32::from(!child())) };
    }
    let mut status = -1;
    // SAFETY: the status is writable.
    unsafe { libc::waitpid(pid, &mut status, 0) };
    status == 0
}
