//! `etcd_mirror_*`.

mod faults;
mod gets;
mod random;
mod waits;

use std::sync::{Arc, OnceLock};
use std::thread::{Scope, ScopedJoinHandle};

use etcd_test_harness::{Client, Context, KvGet, Mirror};
use etcd_test_support::{wait_for, wait_until};

fn patient() -> Context {
    Context::with_timeout_ms(60_000)
}

#[track_caller]
fn reach(mirror: &Mirror, revision: i64) {
    mirror.wait(Some(&patient()), revision).expect("the revision");
    assert!(mirror.revision() >= revision.max(1));
}

/// A mirror that has its first state.
#[track_caller]
fn loaded(client: &Client, prefix: impl AsRef<[u8]>) -> Mirror {
    let mirror = client.kv().mirror(prefix).expect("a mirror");
    reach(&mirror, 0);
    mirror
}

/// The keys of a mirror of `m/`.
fn keys(mirror: &Mirror) -> Vec<String> {
    mirror.get_with("m/", &KvGet::prefix()).expect("a state").keys()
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
