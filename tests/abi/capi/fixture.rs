//! One etcd that the tests of the v3 API use in turn, and assertions about failures.

use std::fmt::Debug;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::{Scope, ScopedJoinHandle};

use etcd_client::capi::status::*;
use etcd_test_support::oracle::V3Store;
use etcd_test_support::{EtcdServer, wait_for, wait_until};

use crate::harness::{Client, Config, Failure, Future, Lock, Session};

/// The name of the lock.
pub(crate) const NAME: &str = "job";
pub(crate) const PATIENCE_MS: i64 = 60_000;
/// Longer than any wait, so that no key leaves because its lease expires.
pub(crate) const TTL_MS: i64 = 600_000;

/// A store without keys, which no other test uses meanwhile.
pub(crate) struct Etcd {
    pub(crate) client: Client,
    pub(crate) oracle: V3Store,
    pub(crate) server: MutexGuard<'static, EtcdServer>,
}

impl Etcd {
    pub(crate) fn empty() -> Etcd {
        static SERVER: OnceLock<Mutex<EtcdServer>> = OnceLock::new();
        let server = SERVER.get_or_init(|| Mutex::new(EtcdServer::builder().enable_v2(false).plain().start()));
        let server = server.lock().unwrap_or_else(PoisonError::into_inner);
        let oracle = server.oracle().v3();
        let client = config(server.endpoint()).build();
        // The clients of earlier tests may still be revoking these themselves.
        oracle.leases().into_iter().for_each(|lease| drop(client.lease_revoke(None, lease)));
        oracle.clear();
        Etcd { client, oracle, server }
    }

    pub(crate) fn session(&self) -> Session {
        self.client.session(None, TTL_MS).expect("a session")
    }

    /// Acquires the lock in a session whose handle is freed at once.
    pub(crate) fn hold(&self, value: &str) -> Lock {
        self.session().acquire(None, NAME, value).expect("the lock")
    }

    /// Returns when the waiter's entry is in etcd.
    pub(crate) fn enqueue(&self, session: &Session, value: &str) -> Future {
        let waiter = session.acquire_async(None, NAME, value);
        wait_until("the waiter has an entry", || self.values().iter().any(|stored| stored == value));
        waiter
    }

    /// The values of all keys, in the order of their creation.
    pub(crate) fn values(&self) -> Vec<String> {
        let mut all = self.oracle.all();
        all.sort_by_key(|kv| kv.create_revision);
        all.iter().map(|kv| kv.value.escape_ascii().to_string()).collect()
    }

    pub(crate) fn wait_for_values(&self, values: &[&str]) {
        wait_until(&format!("the store has {values:?}"), || self.values() == values);
    }
}

pub(crate) fn config(endpoint: String) -> Config {
    Config::new(&[endpoint]).patient()
}

/// Starts a call on another thread, and returns when that thread sleeps inside it.
pub(crate) fn blocked<'s, T: Send + 's>(
    scope: &'s Scope<'s, '_>,
    call: impl FnOnce() -> T + Send + 's,
) -> ScopedJoinHandle<'s, T> {
    let path = Arc::new(OnceLock::new());
    let own_path = path.clone();
    let thread = scope.spawn(move || {
        own_path.get_or_init(|| std::fs::canonicalize("/proc/thread-self/stat").expect("a thread"));
        call()
    });
    let path = wait_for("the thread runs", || path.get());
    wait_until("the call sleeps", || std::fs::read_to_string(path).expect("the call waits").contains(") S "));
    thread
}

#[track_caller]
pub(crate) fn fails(result: Result<impl Debug, Failure>, status: i32) -> Failure {
    let failure = result.expect_err("a failure");
    assert_eq!(failure.status, status, "{failure:?}");
    failure
}

/// The call must be refused with a message that contains `name`.
#[track_caller]
pub(crate) fn invalid(result: Result<impl Debug, Failure>, name: &str) {
    let failure = fails(result, ETCD_ERR_INVALID_ARGUMENT);
    assert_eq!(failure.outcome, ETCD_NOT_APPLIED, "{failure:?}");
    assert!(failure.message.contains(name), "{name}: {failure:?}");
}
