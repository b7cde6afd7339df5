//! Converts a flat v3 key to a v2 node: a file, or a directory if the key is a marker.

use super::lifetimes::Lifetimes;
use super::tree_key::{NodeKey, node_key};
use crate::common::error::Result;
use crate::types::response::{Builder, Node};
use crate::v3::decode::index;
use crate::v3::messages::KeyValue;

/// Adds nodes to a response.
#[derive(Clone, Copy)]
pub struct Nodes<'a> {
    /// The prefix of all flat keys (`KeysSettings.root`).
    pub root: &'a str,
    /// The lifetimes of the keys that have a lease.
    pub lifetimes: &'a Lifetimes,
}

impl Nodes<'_> {
    /// Returns None for a key that is not valid in v2's tree.
    pub fn add(&self, builder: &mut Builder, kv: &KeyValue) -> Result<Option<Node>> {
        match node_key(self.root, &kv.key) {
            Some(NodeKey { key, is_directory: true }) => self.add_directory(builder, key, kv).map(Some),
            Some(NodeKey { key, is_directory: false }) => self.add_file(builder, key, kv).map(Some),
            None => Ok(None),
        }
    }

    pub fn add_file(&self, builder: &mut Builder, key: &str, kv: &KeyValue) -> Result<Node> {
        Ok(Node {
            key: builder.add_text(key.as_bytes())?,
            value: builder.add_text(&kv.value)?,
            has_value: true,
            created_index: index(kv.create_revision),
            modified_index: index(kv.mod_revision),
            lifetime: self.lifetimes.add(builder, kv.lease)?,
            ..Node::default()
        })
    }

    /// As in v2, a directory's modified index equals its created index. Later puts of its marker do not count as
    /// changes.
    pub fn add_directory(&self, builder: &mut Builder, key: &str, marker: &KeyValue) -> Result<Node> {
        let created_index = index(marker.create_revision);
        Ok(Node {
            key: builder.add_text(key.as_bytes())?,
            is_dir: true,
            created_index,
            modified_index: created_index,
            lifetime: self.lifetimes.add(builder, marker.lease)?,
            ..Node::default()
        })
    }
}

/// A removed node has no value or lifetime, and its modified index is that of the removal.
pub fn removed(node: Node, revision: i64) -> Node {
    changed_at(Node { value: Default::default(), has_value: false, lifetime: Default::default(), ..node }, revision)
}

pub fn changed_at(node: Node, revision: i64) -> Node {
    Node { modified_index: index(revision), ..node }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_any_bytes_and_passes_through_untouched() {
        let mut builder = Builder::with_text_capacity(0).expect("room");
        let value = &b"\xff\0\xfe"[..];
        let kv = KeyValue {
            key: "/a".into(),
            value: value.into(),
            create_revision: 3,
            mod_revision: 7,
            ..KeyValue::default()
        };
        let nodes = Nodes { root: "", lifetimes: &Lifetimes::default() };
        let node = nodes.add(&mut builder, &kv).expect("room").expect("a place");
        builder.set_node(node);
        let response = builder.finish(9, b"").expect("room");
        let node = response.node().expect("a node");
        assert_eq!((response.text(node.key), response.text(node.value)), (&b"/a"[..], value));
        assert_eq!((node.created_index, node.modified_index, node.is_dir), (3, 7, false));
    }

    #[test]
    fn a_directory_is_known_by_its_marker_and_was_never_changed() {
        let mut builder = Builder::with_text_capacity(0).expect("room");
        let nodes = Nodes { root: "/team", lifetimes: &Lifetimes::default() };
        let marker = KeyValue { key: "/team/a/".into(), create_revision: 3, mod_revision: 7, ..KeyValue::default() };
        let node = nodes.add(&mut builder, &marker).expect("room").expect("a place");
        assert_eq!((node.created_index, node.modified_index, node.is_dir, node.has_value), (3, 3, true, false));
        let foreign = KeyValue { key: "/other".into(), ..KeyValue::default() };
        assert!(nodes.add(&mut builder, &foreign).expect("room").is_none());
    }
}
