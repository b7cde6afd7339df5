//! One etcd that the tests use in turn, and assertions about failures.

use std::fmt::Debug;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Failure, Kv, KvGet, KvPut, Txn};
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
        Store { client: config(&server).build(), base: oracle.revision(), oracle, server }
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
        config(&self.server).namespace(prefix).build()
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
    Config::new(&[server.endpoint()]).patient()
}

pub(super) fn if_revision(revision: i64) -> KvPut {
    KvPut { prev_revision: Some(revision), ..KvPut::default() }
}

pub(super) fn with_lease(lease: i64) -> KvPut {
    KvPut { lease: Some(lease), ..KvPut::default() }
}

pub(super) fn with_ttl_ms(ms: i64) -> KvPut {
    KvPut { ttl_ms: Some(ms), ..KvPut::default() }
}

pub(super) fn at_revision(revision: i64) -> KvGet<'static> {
    KvGet { revision, ..KvGet::default() }
}

/// A transaction of so many puts.
pub(super) fn puts(count: usize) -> Txn {
    (0..count).fold(Txn::new(), |txn, number| txn.put(number.to_string(), "new"))
}

/// A failure with that status, which changed nothing.
#[track_caller]
pub(super) fn not_applied(result: Result<impl Debug, Failure>, status: i32) -> Failure {
    let failure = result.expect_err("a failure");
    assert_eq!((failure.status, failure.outcome), (status, ETCD_NOT_APPLIED), "{failure:?}");
    failure
}

/// etcd's refusal with that code.
#[track_caller]
pub(super) fn refused(result: Result<impl Debug, Failure>, code: i32) -> Failure {
    let failure = not_applied(result, ETCD_ERR_API);
    assert_eq!(failure.api_code, code, "{failure:?}");
    failure
}

/// The library's own refusal, which names the argument, option or builder call.
#[track_caller]
pub(super) fn invalid(result: Result<impl Debug, Failure>, name: &str) {
    assert_names(&not_applied(result, ETCD_ERR_INVALID_ARGUMENT), &[name]);
}

#[track_caller]
pub(super) fn assert_names(failure: &Failure, words: &[&str]) {
    assert!(words.iter().all(|word| failure.message.contains(word)), "{words:?} in: {}", failure.message);
}
