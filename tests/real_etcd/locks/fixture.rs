//! One etcd that the tests of locks use in turn.

use std::fmt::Debug;
use std::pin::Pin;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::task::{self, Poll, Waker};
use std::thread;
use std::time::Duration;

use etcd_client::coordination::{Lock, LockOptions, Session};
use etcd_client::{Call, Client, Config, Context, Error, ErrorKind, Pending};
use etcd_test_clients::{PATIENT, ms};
use etcd_test_support::oracle::V3Store;
use etcd_test_support::{EtcdServer, wait_for, wait_until};

pub(super) const NAME: &str = "job";
/// Longer than any wait, so that no entry leaves because its lease expires.
pub(super) const TTL: Duration = Duration::from_secs(600);
pub(super) const PATIENCE: Duration = Duration::from_secs(60);

pub(super) struct Etcd {
    pub(super) client: Client,
    pub(super) oracle: V3Store,
    pub(super) server: MutexGuard<'static, EtcdServer>,
}

impl Etcd {
    pub(super) fn empty() -> Etcd {
        static SERVER: OnceLock<Mutex<EtcdServer>> = OnceLock::new();
        let server = SERVER.get_or_init(|| Mutex::new(start_server()));
        let server = server.lock().unwrap_or_else(PoisonError::into_inner);
        let oracle = server.oracle().v3();
        let client = Client::new(config(server.endpoint())).expect("a client");
        // The clients of earlier tests may still be revoking these themselves.
        oracle.leases().into_iter().for_each(|lease| drop(client.leases().revoke(lease).wait()));
        oracle.clear();
        Etcd { client, oracle, server }
    }

    pub(super) fn session(&self) -> Session {
        session(&self.client)
    }

    /// Acquires the lock in a session that is dropped at once.
    pub(super) fn hold(&self, value: &str) -> Lock {
        acquire(&self.session(), value)
    }

    /// Returns when the waiter's entry is in etcd.
    pub(super) fn enqueue(&self, session: &Session, value: &str) -> Pending<Lock> {
        self.enqueue_call(session.lock_with(NAME, &LockOptions::new().value(value)), value)
    }

    /// Starts a call for the lock, and returns when its entry with this value is in etcd.
    pub(super) fn enqueue_call(&self, call: Call<Lock>, value: &str) -> Pending<Lock> {
        let waiter = call.start();
        wait_until("the waiter has an entry", || self.values().iter().any(|stored| stored == value));
        waiter
    }

    /// Of all keys, in the order of their creation.
    pub(super) fn values(&self) -> Vec<String> {
        let mut all = self.oracle.all();
        all.sort_by_key(|kv| kv.create_revision);
        all.iter().map(|kv| kv.value.escape_ascii().to_string()).collect()
    }

    pub(super) fn wait_for_values(&self, values: &[&str]) {
        wait_until(&format!("the store has {values:?}"), || self.values() == values);
    }
}

pub(super) fn start_server() -> EtcdServer {
    EtcdServer::builder().enable_v2(false).plain().start()
}

pub(super) fn config(endpoint: String) -> Config {
    etcd_test_clients::config(&[endpoint]).request_timeout(PATIENT)
}

pub(super) fn session(client: &Client) -> Session {
    client.session(TTL).wait().expect("a session")
}

#[track_caller]
pub(super) fn acquire(session: &Session, value: &str) -> Lock {
    session.lock_with(NAME, &LockOptions::new().value(value)).timeout(PATIENCE).wait().expect("the lock")
}

/// Asks for the lock without waiting.
pub(super) fn try_to_lock(session: &Session, value: impl AsRef<[u8]>) -> Result<Lock, Error> {
    session.lock_with(NAME, &LockOptions::new().value(value).no_wait(true)).wait()
}

/// The result of a call, if it has ended.
pub(super) fn result_now<F: Future + Unpin>(call: &mut F) -> Option<F::Output> {
    match Pin::new(call).poll(&mut task::Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    }
}

/// Waits for a call without giving it a timeout, and fails the test if it does not end.
pub(super) fn finished<F: Future + Unpin>(mut call: F) -> F::Output {
    wait_for("the call ends", || result_now(&mut call))
}

#[track_caller]
pub(super) fn won(waiter: Pending<Lock>) -> Lock {
    finished(waiter).expect("the lock")
}

#[track_caller]
pub(super) fn assert_waits(call: &mut (impl Future<Output: Debug> + Unpin)) {
    // Nothing is to happen, so there is no condition to wait for.
    thread::sleep(ms(50));
    let result = result_now(call);
    assert!(result.is_none(), "{result:?}");
}

#[track_caller]
pub(super) fn assert_ends(context: &Context, kind: ErrorKind) {
    assert_eq!(context.wait_timeout(PATIENCE).expect("a wait"), Some(kind));
}

#[track_caller]
pub(super) fn fails(result: Result<impl Debug, Error>, kind: ErrorKind) -> Error {
    let failure = result.expect_err("a failure");
    assert_eq!(failure.kind(), kind, "{failure:?}");
    failure
}
