//! The rules of the Rust API: executors, cancellation, drops and forks. Its examples run as documentation tests.

mod calls;
mod kv;

use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::thread::{self, Thread};

use etcd_client::{Client, Config};
use etcd_test_support::EtcdServer;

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
