//! Real etcds for the tests of this binary, and a directory on them for each test.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, TryLockError};

use etcd_client::keys::{Node, Response};
use etcd_client::{ApiCode, Client, Error, ErrorKind, Outcome};
use etcd_test_clients::client;
use etcd_test_support::waiting::wait_for;
use etcd_test_support::{Api, EtcdServer, Oracle, report_skip};

/// A client, an independent look at the same server, and a directory that no other test uses.
pub(crate) struct Space {
    pub(crate) client: Client,
    pub(crate) oracle: Oracle,
    endpoint: String,
    dir: String,
    /// Held by the one test that is alone on its server.
    _alone: Option<MutexGuard<'static, ()>>,
}

/// The server that tests share; it ends with the process.
fn shared_server() -> &'static EtcdServer {
    static SERVER: OnceLock<EtcdServer> = OnceLock::new();
    SERVER.get_or_init(EtcdServer::start)
}

/// A server that tests have one after another, so that its index tells what they did.
struct Exclusive {
    server: OnceLock<EtcdServer>,
    taken: Mutex<()>,
}

/// More than there are tests at a time on most machines, so that hardly one waits for another; started when needed.
static EXCLUSIVE: [Exclusive; 4] = [const { Exclusive { server: OnceLock::new(), taken: Mutex::new(()) } }; 4];

impl Exclusive {
    fn take(&'static self) -> Option<MutexGuard<'static, ()>> {
        match self.taken.try_lock() {
            Ok(guard) => Some(guard),
            Err(TryLockError::Poisoned(poisoned)) => Some(poisoned.into_inner()),
            Err(TryLockError::WouldBlock) => None,
        }
    }
}

impl Space {
    /// On a server that other tests use at the same time: what is compared must not depend on the store's index.
    pub(crate) fn shared() -> Space {
        Space::on(shared_server(), None)
    }

    /// On a server that no other test uses meanwhile: each write is the next index. Leave nothing there that expires.
    pub(crate) fn alone() -> Space {
        let free = || EXCLUSIVE.iter().find_map(|exclusive| Some((exclusive, exclusive.take()?)));
        let (exclusive, taken) = wait_for("a server that nobody else uses", free);
        Space::on(exclusive.server.get_or_init(EtcdServer::start), Some(taken))
    }

    fn on(server: &EtcdServer, alone: Option<MutexGuard<'static, ()>>) -> Space {
        static NEXT: AtomicUsize = AtomicUsize::new(0);
        let endpoint = server.endpoint();
        let dir = format!("/test-{}", NEXT.fetch_add(1, Ordering::Relaxed));
        Space { client: client(&endpoint), oracle: Oracle::new(endpoint.clone()), endpoint, dir, _alone: alone }
    }

    /// A client whose every keys request carries this query too: the way to parameters that no option sets.
    pub(crate) fn client_with(&self, query: &str) -> Client {
        client(&format!("{}/?{query}", self.endpoint))
    }

    /// A key in the test's own directory.
    pub(crate) fn key(&self, name: &str) -> String {
        format!("{}/{name}", self.dir)
    }

    /// The test's own directory; it exists once something is in it.
    pub(crate) fn dir(&self) -> &str {
        &self.dir
    }

    /// The server.
    pub(crate) fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// The store's index now.
    pub(crate) fn index(&self) -> u64 {
        self.oracle.index()
    }
}

/// What a test of the store expects over v2, or else what docs/guide/keys-api.md says that it gets over v3.
pub(crate) fn by_protocol<T>(over_v2: T, over_v3: T) -> T {
    if Api::of_this_run() == Api::V3 { over_v3 } else { over_v2 }
}

/// For a test of what only v2 has: returns whether the server lacks v2, and then reports a skip.
pub(crate) fn skips_over_v3(why: &str) -> bool {
    let skips = Api::of_this_run() == Api::V3;
    if skips {
        report_skip(format_args!("without the v2 API: {why}"));
    }
    skips
}

/// The response's node.
pub(crate) fn node(response: &Response) -> Node<'_> {
    response.node().expect("a node")
}

/// The node that was there before.
pub(crate) fn prev_node(response: &Response) -> Node<'_> {
    response.prev_node().expect("a previous node")
}

/// Etcd's refusal with that code, which leaves everything as it was.
pub(crate) fn refusal(result: Result<Response, Error>, code: ApiCode) -> Error {
    let error = result.expect_err("a refusal");
    let told = (error.kind(), error.api_code(), error.outcome());
    assert_eq!(told, (ErrorKind::Api, Some(code), Outcome::NotApplied), "{error:?}");
    error
}
