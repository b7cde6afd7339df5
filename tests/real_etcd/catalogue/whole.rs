//! All fields of a node or a member, for the cases in which Go's test compares the whole struct.

use std::time::SystemTime;

use etcd_client::admin::Member;
use etcd_client::keys::Node;
use etcd_test_clients::text;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct WholeNode {
    pub(crate) key: String,
    pub(crate) value: String,
    pub(crate) is_dir: bool,
    pub(crate) created_index: u64,
    pub(crate) modified_index: u64,
    pub(crate) ttl_seconds: Option<i64>,
    pub(crate) is_ttl_guessed: bool,
    pub(crate) expiration: Option<SystemTime>,
    pub(crate) children: Vec<WholeNode>,
}

impl From<Node<'_>> for WholeNode {
    fn from(node: Node<'_>) -> WholeNode {
        WholeNode {
            key: text(node.key()),
            value: text(node.value()),
            is_dir: node.is_dir(),
            created_index: node.created_index(),
            modified_index: node.modified_index(),
            ttl_seconds: node.ttl_seconds(),
            is_ttl_guessed: node.is_ttl_guessed(),
            expiration: node.expiration(),
            children: node.children().map(WholeNode::from).collect(),
        }
    }
}

pub(crate) fn whole(node: Option<Node<'_>>) -> Option<WholeNode> {
    node.map(WholeNode::from)
}

/// A member that is no learner. Only the library can make a `Member`.
#[derive(Debug)]
pub(crate) struct WholeMember {
    pub(crate) id: u64,
    pub(crate) name: String,
    pub(crate) peer_urls: Vec<String>,
    pub(crate) client_urls: Vec<String>,
}

impl PartialEq<WholeMember> for Member {
    fn eq(&self, other: &WholeMember) -> bool {
        self.id == other.id
            && self.name == other.name
            && self.peer_urls == other.peer_urls
            && self.client_urls == other.client_urls
            && !self.is_learner
    }
}
