//! One etcd that the tests of locks use in turn.

use std::fmt::Debug;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Failure, Future, Lock, Session};
use etcd_test_support::oracle::V3Store;
use etcd_test_support::{EtcdServer, wait_until};

pub(super) const NAME: &str = "job";
/// Longer than any wait, so that no entry leaves because its lease expires.
pub(super) const TTL_MS: i64 = 600_000;
pub(super) const PATIENCE_MS: i64 = 60_000;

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
        let client = config(server.endpoint()).build();
        // The clients of earlier tests may still be revoking these themselves.
        oracle.leases().into_iter().for_each(|lease| drop(client.lease_revoke(None, lease)));
        oracle.clear();
        Etcd { client, oracle, server }
    }

    pub(super) fn session(&self) -> Session {
        session(&self.client)
    }

    /// Acquires the lock in a session whose handle is freed at once.
    pub(super) fn hold(&self, value: &str) -> Lock {
        acquire(&self.session(), value)
    }

    /// Returns when the waiter's entry is in etcd.
    pub(super) fn enqueue(&self, session: &Session, value: &str) -> Future {
        let waiter = session.acquire_async(None, NAME, value);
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
    Config::new(&[endpoint]).patient()
}

pub(super) fn session(client: &Client) -> Session {
    client.session(None, TTL_MS).expect("a session")
}

#[track_caller]
pub(super) fn acquire(session: &Session, value: &str) -> Lock {
    session.acquire(Some(&Context::with_timeout_ms(PATIENCE_MS)), NAME, value).expect("the lock")
}

#[track_caller]
pub(super) fn finished(future: &Future) -> &Future {
    assert_eq!(future.wait(PATIENCE_MS), ETCD_OK, "the call ends");
    future
}

#[track_caller]
pub(super) fn won(waiter: &Future) -> Lock {
    finished(waiter).take_lock().expect("the lock")
}

#[track_caller]
pub(super) fn assert_waits(future: &Future) {
    assert_eq!(future.wait(50), ETCD_ERR_NOT_READY, "{:?}", future.take_status());
}

#[track_caller]
pub(super) fn assert_ends(context: &Context, status: i32) {
    assert_eq!((context.wait(PATIENCE_MS), context.status()), (ETCD_OK, status));
}

#[track_caller]
pub(super) fn fails(result: Result<impl Debug, Failure>, status: i32) -> Failure {
    let failure = result.expect_err("a failure");
    assert_eq!(failure.status, status, "{failure:?}");
    failure
}
