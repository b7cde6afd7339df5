//! One etcd for all tests of this binary, and a directory on it for each of them.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::SystemTime;

use etcd_client::keys::{Node, Response};
use etcd_client::kv::KeyValue;
use etcd_client::{ApiCode, Client, Error, ErrorKind, Outcome};
use etcd_test_clients::{PATIENT, config, text};
use etcd_test_support::oracle::Stored;
use etcd_test_support::{Answer, EtcdServer, Oracle};
use serde_json::Value;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::without_v2::is_same_end;

/// A client, an independent look at the same server, and a directory that no other test uses.
pub(crate) struct Space {
    pub(crate) client: Client,
    pub(crate) oracle: Oracle,
    dir: String,
}

/// The server that the tests share; it ends with the process.
pub(crate) fn server() -> &'static EtcdServer {
    static SERVER: OnceLock<EtcdServer> = OnceLock::new();
    SERVER.get_or_init(EtcdServer::start)
}

impl Space {
    pub(crate) fn new() -> Space {
        static NEXT: AtomicUsize = AtomicUsize::new(0);
        let endpoint = server().endpoint();
        let dir = format!("/test-{}", NEXT.fetch_add(1, Ordering::Relaxed));
        // Values of megabytes take seconds on a busy machine, and delay the other tests on this server too.
        let client = Client::new(config(std::slice::from_ref(&endpoint)).request_timeout(PATIENT)).expect("a client");
        Space { client, oracle: Oracle::new(endpoint), dir }
    }

    /// The test's own directory; it exists once something is in it.
    pub(crate) fn dir(&self) -> &str {
        &self.dir
    }

    /// A key in the test's own directory.
    pub(crate) fn key(&self, name: &str) -> String {
        format!("{}/{name}", self.dir)
    }

    /// What the server answers about a key of plain characters.
    pub(crate) fn answer(&self, key: &str) -> Answer {
        self.oracle.get(&format!("/v2/keys{key}"))
    }

    /// The node that is on the server.
    pub(crate) fn stored(&self, key: &str) -> PlainNode {
        let answer = self.answer(key);
        assert_eq!(answer.status, 200, "{key} is on the server: {answer:?}");
        node_of(&answer.json()["node"])
    }

    /// Asserts that nothing is there.
    pub(crate) fn assert_absent(&self, key: &str) {
        let answer = self.answer(key);
        assert_eq!(
            (answer.status, answer.json()["errorCode"].as_i64()),
            (404, Some(100)),
            "{key} is not on the server"
        );
    }

    /// Asserts that the response's node is what is on the server.
    pub(crate) fn assert_stored(&self, response: &Response) {
        let node = PlainNode::from(response.node().expect("a node"));
        let stored = self.stored(&node.key);
        // The look comes a moment later, when the last second may have gone by.
        let ttl = if node.ttl == stored.ttl.map(|ttl| ttl + 1) { node.ttl } else { stored.ttl };
        let is_same_end = is_same_end(node.expiration, stored.expiration);
        let expiration = if is_same_end { node.expiration } else { stored.expiration };
        assert_eq!(node, PlainNode { ttl, expiration, ..stored });
    }
}

/// All that is known about a node, so that those of the client and of the oracle can be compared as a whole.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PlainNode {
    pub(crate) key: String,
    pub(crate) value: String,
    pub(crate) is_dir: bool,
    pub(crate) created_index: u64,
    pub(crate) modified_index: u64,
    pub(crate) ttl: Option<i64>,
    pub(crate) is_ttl_guessed: bool,
    pub(crate) expiration: Option<SystemTime>,
    pub(crate) children: Vec<PlainNode>,
}

impl From<Node<'_>> for PlainNode {
    fn from(node: Node<'_>) -> PlainNode {
        PlainNode {
            key: text(node.key()),
            value: text(node.value()),
            is_dir: node.is_dir(),
            created_index: node.created_index(),
            modified_index: node.modified_index(),
            ttl: node.ttl_seconds(),
            is_ttl_guessed: node.is_ttl_guessed(),
            expiration: node.expiration(),
            children: node.children().map(PlainNode::from).collect(),
        }
    }
}

/// A node of an answer's JSON.
pub(crate) fn node_of(json: &Value) -> PlainNode {
    let string = |name: &str| json[name].as_str().unwrap_or_default().to_owned();
    let index = |name: &str| json[name].as_u64().unwrap_or_default();
    let expiration = json["expiration"].as_str().map(instant_of);
    PlainNode {
        key: string("key"),
        value: string("value"),
        is_dir: json["dir"] == true,
        created_index: index("createdIndex"),
        modified_index: index("modifiedIndex"),
        // etcd leaves out a TTL of 0.
        ttl: json["ttl"].as_i64().or(expiration.and(Some(0))),
        is_ttl_guessed: false,
        expiration,
        children: json["nodes"].as_array().into_iter().flatten().map(node_of).collect(),
    }
}

fn instant_of(rfc3339: &str) -> SystemTime {
    OffsetDateTime::parse(rfc3339, &Rfc3339).expect("a time in RFC 3339").into()
}

/// Key-values in a form that can be compared as a whole.
pub(crate) fn plain_kvs<'a>(kvs: impl IntoIterator<Item = &'a KeyValue>) -> Vec<Stored> {
    let plain = |kv: &KeyValue| Stored {
        key: kv.key().to_vec(),
        value: kv.value().to_vec(),
        version: kv.version(),
        create_revision: kv.create_revision(),
        mod_revision: kv.mod_revision(),
        lease: kv.lease().unwrap_or_default(),
    };
    kvs.into_iter().map(plain).collect()
}

/// Etcd's refusal with that code, which leaves everything as it was.
pub(crate) fn refusal(result: Result<Response, Error>, code: ApiCode) -> Error {
    let failure = result.expect_err("a refusal");
    let told = (failure.kind(), failure.api_code(), failure.outcome());
    assert_eq!(told, (ErrorKind::Api, Some(code), Outcome::NotApplied), "{failure:?}");
    failure
}
