//! A `Mirror` has the keys of a prefix in memory.

mod faults;
mod gets;
mod random;
mod waits;

use std::sync::{Arc, OnceLock};
use std::thread::{Scope, ScopedJoinHandle};

use etcd_client::coordination::Mirror;
use etcd_client::kv::GetOptions;
use etcd_client::{Client, Context};
use etcd_test_clients::{KeysText, PATIENT};
use etcd_test_support::{wait_for, wait_until};

fn patient() -> Context {
    Context::with_timeout(PATIENT)
}

#[track_caller]
fn reach(mirror: &Mirror, revision: i64) {
    mirror.wait_for(revision).timeout(PATIENT).wait().expect("the revision");
    assert!(mirror.revision() >= Some(revision.max(1)));
}

#[track_caller]
fn sync(mirror: &Mirror) {
    mirror.sync().timeout(PATIENT).wait().expect("the present");
    assert!(mirror.revision() >= Some(1));
}

/// A mirror that has its first state.
#[track_caller]
fn loaded(client: &Client, prefix: impl AsRef<[u8]>) -> Mirror {
    let mirror = client.mirror(prefix).expect("a mirror");
    reach(&mirror, 0);
    mirror
}

/// The keys of a mirror of `m/`.
fn keys(mirror: &Mirror) -> Vec<String> {
    mirror.get_with("m/", &GetOptions::new().prefix(true)).expect("a state").kvs.keys_text()
}

/// Starts `call` in a thread, and returns when that sleeps.
fn blocked<'s, T: Send + 's>(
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
