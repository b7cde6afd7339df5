//! One etcd that the tests use in turn, and assertions about failures.

use std::fmt::Debug;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::Duration;

use etcd_client::kv::{GetOptions, Kv, PutOptions, Txn};
use etcd_client::{ApiCode, Client, Config, Error, ErrorKind, Outcome, Output, Pending, Result};
use etcd_test_clients::{PATIENT, ms};
use etcd_test_support::oracle::V3Store;
use etcd_test_support::{EtcdServer, EtcdServerBuilder};

/// A store without keys and leases, which no other test uses meanwhile.
pub(super) struct Store {
    pub(super) client: Client,
    pub(super) oracle: V3Store,
    /// The revision at which it was empty.
    pub(super) base: i64,
    pub(super) server: MutexGuard<'static, EtcdServer>,
}

impl Store {
    pub(super) fn empty() -> Store {
        static SERVER: OnceLock<Mutex<EtcdServer>> = OnceLock::new();
        let server = SERVER.get_or_init(|| Mutex::new(v3_only().start()));
        let server = server.lock().unwrap_or_else(PoisonError::into_inner);
        let oracle = server.oracle().v3();
        oracle.clear();
        Store { client: client_of(&server), base: oracle.revision(), oracle, server }
    }

    /// The keys are put in this order, with the value "old".
    pub(super) fn with(keys: &[impl AsRef<[u8]>]) -> Store {
        let store = Store::empty();
        for key in keys {
            store.oracle.put(key, "old");
        }
        store
    }

    pub(super) fn kv(&self) -> Kv<'_> {
        self.client.kv()
    }

    pub(super) fn in_namespace(&self, prefix: impl AsRef<[u8]>) -> Client {
        Client::new(config(&self.server).namespace(prefix)).expect("a client")
    }

    /// What the oracle finds, as `key=value key=value`.
    pub(super) fn content(&self) -> String {
        let pairs =
            self.oracle.all().into_iter().map(|kv| format!("{}={}", kv.key.escape_ascii(), kv.value.escape_ascii()));
        pairs.collect::<Vec<_>>().join(" ")
    }
}

pub(super) fn v3_only() -> EtcdServerBuilder {
    EtcdServer::builder().enable_v2(false)
}

pub(super) fn config(server: &EtcdServer) -> Config {
    config_at(server.endpoint())
}

pub(super) fn config_at(endpoint: String) -> Config {
    etcd_test_clients::config(&[endpoint]).request_timeout(PATIENT)
}

pub(super) fn client_of(server: &EtcdServer) -> Client {
    Client::new(config(server)).expect("a client")
}

pub(super) fn client_as(server: &EtcdServer, user: &str, password: &str) -> Client {
    Client::new(config(server).credentials(user, password)).expect("a client")
}

pub(super) fn if_revision(revision: i64) -> PutOptions {
    PutOptions::new().prev_revision(revision)
}

pub(super) fn with_lease(lease: i64) -> PutOptions {
    PutOptions::new().lease(lease)
}

pub(super) fn with_ttl_ms(milliseconds: u64) -> PutOptions {
    PutOptions::new().ttl(ms(milliseconds))
}

pub(super) fn at_revision(revision: i64) -> GetOptions {
    GetOptions::new().revision(revision)
}

/// A transaction of so many puts.
pub(super) fn puts(count: usize) -> Txn {
    (0..count).fold(Txn::new(), |txn, number| txn.put(number.to_string(), "new"))
}

/// Nothing can show that a call will not end, so this gives it some time to do so.
#[track_caller]
pub(super) fn assert_waits<T: Output>(call: &Pending<T>, time: Duration) {
    thread::sleep(time);
    assert!(!call.is_ready(), "the call has ended");
}

/// A failure of that kind, which changed nothing.
#[track_caller]
pub(super) fn not_applied(result: Result<impl Debug>, kind: ErrorKind) -> Error {
    let failure = result.expect_err("a failure");
    assert_eq!((failure.kind(), failure.outcome()), (kind, Outcome::NotApplied), "{failure:?}");
    failure
}

/// etcd's refusal with that code.
#[track_caller]
pub(super) fn refused(result: Result<impl Debug>, code: ApiCode) -> Error {
    let failure = not_applied(result, ErrorKind::Api);
    assert_eq!(failure.api_code(), Some(code), "{failure:?}");
    failure
}

/// The library's own refusal, which names the argument, option or builder call.
#[track_caller]
pub(super) fn invalid(result: Result<impl Debug>, name: &str) {
    assert_names(&not_applied(result, ErrorKind::InvalidArgument), &[name]);
}

#[track_caller]
pub(super) fn assert_names(failure: &Error, words: &[&str]) {
    let message = failure.to_string();
    assert!(words.iter().all(|word| message.contains(word)), "{words:?} in: {message}");
}

/// Whether the error, or that of one of its endpoints, has this text.
pub(super) fn mentions(failure: &Error, text: &str) -> bool {
    failure.to_string().contains(text) || failure.list().any(|cause| cause.to_string().contains(text))
}
