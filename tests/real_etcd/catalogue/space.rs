//! Real etcds for the tests of this binary, and a directory on them for each test. With `ETCD_TEST_GATEWAY`, clients reach each
//! of them through `etcdc serve-v2`, and only the oracle looks at etcd itself.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, TryLockError};

use etcd_client::keys::{Node, Response};
use etcd_client::{ApiCode, Client, Error, ErrorKind, Outcome};
use etcd_test_clients::client;
use etcd_test_support::waiting::wait_for;
use etcd_test_support::{Api, EtcdServer, Oracle, V2Gateway, report_skip, v2_gateway};

/// A client, an independent look at the same server, and a directory that no other test uses.
pub(crate) struct Space {
    pub(crate) client: Client,
    pub(crate) oracle: Oracle,
    endpoint: String,
    dir: String,
    /// Held by the one test that is alone on its server.
    _alone: Option<MutexGuard<'static, ()>>,
}

/// An etcd, and the gateway before it if this run has one.
pub(crate) struct Server {
    pub(crate) etcd: EtcdServer,
    gateway: Option<V2Gateway<'static>>,
}

impl Server {
    pub(crate) fn start() -> Server {
        let etcd = EtcdServer::start();
        let gateway = v2_gateway::is_wanted().then(|| V2Gateway::of(&etcd));
        Server { etcd, gateway }
    }

    /// Where clients connect.
    pub(crate) fn endpoint(&self) -> String {
        self.gateway.as_ref().map_or_else(|| self.etcd.endpoint(), V2Gateway::endpoint)
    }

    /// Restarts all that has a memory.
    pub(crate) fn restart(&self) {
        self.etcd.restart();
        self.gateway.iter().for_each(V2Gateway::restart);
    }
}

/// The server that tests share; it ends with the process.
fn shared_server() -> &'static Server {
    static SERVER: OnceLock<Server> = OnceLock::new();
    SERVER.get_or_init(Server::start)
}

/// A server that tests have one after another, so that its index tells what they did.
struct Exclusive {
    server: OnceLock<Server>,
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
        Space::on(exclusive.server.get_or_init(Server::start), Some(taken))
    }

    fn on(server: &Server, alone: Option<MutexGuard<'static, ()>>) -> Space {
        static NEXT: AtomicUsize = AtomicUsize::new(0);
        let endpoint = server.endpoint();
        let dir = format!("/test-{}", NEXT.fetch_add(1, Ordering::Relaxed));
        Space { client: client(&endpoint), oracle: server.etcd.oracle(), endpoint, dir, _alone: alone }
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

/// What a test of the store expects over v2, or else what docs/guide/keys-over-v3.md says that it gets over v3.
pub(crate) fn by_protocol<T>(over_v2: T, over_v3: T) -> T {
    if Api::of_this_run() == Api::V3 { over_v3 } else { over_v2 }
}

/// The action in the event of a new key, which only v2 tells as it was written.
pub(crate) fn new_key(over_v2: &'static str) -> &'static str {
    by_protocol(over_v2, if v2_gateway::is_wanted() { "set" } else { "create" })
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
