//! The response to a keys call, and its nodes.

use std::time::{Duration, SystemTime};
use std::{fmt, mem};

use crate::api::output::FromValue;
use crate::api::watch::received;
use crate::api::{Client, Error, Result};
use crate::client::keys::KeysResult;
use crate::common::error::{Error as RawError, Quoted, Result as RawResult};
use crate::common::status::Status;
use crate::types::response::{self, Action, Expiration};
use crate::types::response_json::{self, Fields};
use crate::types::value::Value;

/// The response to a keys call, or an event of a watcher.
#[derive(Clone, PartialEq, Eq)]
pub struct Response(response::Response);

impl Response {
    /// What has happened.
    pub fn action(&self) -> Action {
        self.0.action()
    }

    /// etcd's name for the action, such as "compareAndSwap", also for one that this version does not know.
    pub fn action_name(&self) -> &str {
        str::from_utf8(self.0.action_name()).unwrap_or_default()
    }

    /// The key or directory after the call. `None` after a write with `no_value_on_success`, and in the resync of a key
    /// that does not exist.
    pub fn node(&self) -> Option<Node<'_>> {
        self.0.node().map(|node| Node { response: &self.0, node })
    }

    /// The key or directory before a write.
    pub fn prev_node(&self) -> Option<Node<'_>> {
        self.0.prev_node().map(|node| Node { response: &self.0, node })
    }

    /// The store's index at the time of the response. A watch that starts after that of a get misses no change. After an
    /// event, resume from its node's [`modified_index`](Node::modified_index) instead.
    pub fn index(&self) -> u64 {
        self.0.index()
    }

    /// The id of the cluster in hexadecimal, if the server has sent it.
    pub fn cluster_id(&self) -> Option<&str> {
        str::from_utf8(self.0.cluster_id()).ok().filter(|id| !id.is_empty())
    }

    /// Whether another event with the same index follows, as in a transaction of v3. Resume only after the last.
    pub fn more_follow(&self) -> bool {
        self.0.more_follow()
    }

    /// Whether the set was sent more than once, so that another copy may still be applied.
    pub fn was_resent(&self) -> bool {
        self.0.was_resent()
    }

    /// The whole response as JSON, with etcd's fields. Bytes that are not UTF-8 are also given in base64.
    ///
    /// # Errors
    ///
    /// There is no memory for the text.
    pub fn to_json(&self) -> Result<String> {
        self.json(Fields::All)
    }

    /// The body with which etcd v2 would answer. It lacks the index and the cluster's id, which v2 sends in headers, and
    /// any [TTL that is a guess](Node::is_ttl_guessed). Bytes that are not UTF-8 become U+FFFD.
    ///
    /// # Errors
    ///
    /// There is no memory for the text.
    pub fn to_v2_json(&self) -> Result<String> {
        self.json(Fields::OfEtcd)
    }

    fn json(&self, fields: Fields) -> Result<String> {
        let json = response_json::json(&self.0, fields).and_then(|json| String::from_utf8(json).ok());
        json.ok_or_else(|| Error(RawError::new(Status::NoMemory, "there is no memory for the JSON of a response")))
    }
}

impl FromValue for Response {
    type Raw = KeysResult;

    fn from_value(value: Value, _: &Client) -> RawResult<Response> {
        match value {
            Value::Event(claim) => received(claim, |event: &mut response::Response| Ok(Response(mem::take(event)))),
            value => value.into_response().map(Response),
        }
    }
}

impl fmt::Debug for Response {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Response")
            .field("action", &self.action())
            .field("index", &self.index())
            .field("node", &self.node())
            .finish_non_exhaustive()
    }
}

/// A key or directory of a [`Response`].
#[derive(Clone, Copy)]
pub struct Node<'a> {
    response: &'a response::Response,
    node: &'a response::Node,
}

impl<'a> Node<'a> {
    /// The whole path, which is empty for the root.
    pub fn key(self) -> &'a [u8] {
        self.response.text(self.node.key)
    }

    /// The value, which is empty for a directory and a deleted key.
    pub fn value(self) -> &'a [u8] {
        self.response.text(self.node.value)
    }

    /// Whether it is a directory.
    pub fn is_dir(self) -> bool {
        self.node.is_dir
    }

    /// The index at which it was created, or 0 if that is unknown, as for the root.
    pub fn created_index(self) -> u64 {
        self.node.created_index
    }

    /// The index at which it was last modified.
    pub fn modified_index(self) -> u64 {
        self.node.modified_index
    }

    /// The seconds that it has left, rounded up, or `None` without a TTL. They are negative if the node is overdue.
    pub fn ttl_seconds(self) -> Option<i64> {
        Some(self.response.ttl(self.node)).filter(|ttl| *ttl != 0 || self.response.expiration(self.node).is_some())
    }

    /// Whether it has a TTL whose remainder etcd v3 has not told. Do not write such a TTL back, but read the key again.
    pub fn is_ttl_guessed(self) -> bool {
        self.response.is_ttl_guessed(self.node)
    }

    /// When it expires, by the server's clock.
    pub fn expiration(self) -> Option<SystemTime> {
        let Expiration { unix_seconds, nanoseconds } = self.response.expiration(self.node)?;
        let seconds = Duration::from_secs(unix_seconds.unsigned_abs());
        let epoch = SystemTime::UNIX_EPOCH;
        let whole = if unix_seconds < 0 { epoch.checked_sub(seconds) } else { epoch.checked_add(seconds) }?;
        whole.checked_add(Duration::from_nanos(nanoseconds.try_into().ok()?))
    }

    /// The children that a directory has in this response.
    pub fn children(self) -> impl DoubleEndedIterator<Item = Node<'a>> + ExactSizeIterator + Clone {
        let response = self.response;
        let children = response.nodes().get(response.children(self.node)).unwrap_or_default();
        children.iter().map(move |node| Node { response, node })
    }
}

/// Omits the value, which may be a secret.
impl fmt::Debug for Node<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Node")
            .field("key", &format_args!("{}", Quoted(self.key())))
            .field("is_dir", &self.is_dir())
            .field("modified_index", &self.modified_index())
            .finish_non_exhaustive()
    }
}
