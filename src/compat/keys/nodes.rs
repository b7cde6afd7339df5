//! Converts flat v3 keys to a tree of v2 nodes. A key is a file, or a directory if it is a marker.

use std::cmp::Ordering;

use bytes::Bytes;

use super::format::{self, NodeKey, node_key};
use super::lifetimes::Lifetimes;
use super::tree_key::TreeKey;
use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::types::response::{Builder, Node};
use crate::v3::wire::decode::index;
use crate::v3::wire::messages::KeyValue;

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
            lifetime: self.lifetimes.add(builder, format::own_lease(&kv.key, kv.lease))?,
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
            lifetime: self.lifetimes.add(builder, format::own_lease(&marker.key, marker.lease))?,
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

pub struct Tree {
    /// The marker of the directory, or the first key in it.
    itself: KeyValue,
    /// Files and markers. A directory precedes its contents, and siblings are sorted by name.
    keys: Vec<KeyValue>,
}

/// A directory whose children are being added.
struct OpenDirectory<'a> {
    /// The prefix of the flat keys in it.
    directory: &'a [u8],
    node: Node,
    /// Where its children begin.
    begin: usize,
}

impl Tree {
    pub fn new(itself: KeyValue, mut keys: Vec<KeyValue>) -> Tree {
        keys.sort_unstable_by(|left, right| by_names(&left.key, &right.key));
        Tree { itself, keys }
    }

    pub fn keys(&self) -> impl Iterator<Item = &KeyValue> {
        std::iter::once(&self.itself).chain(&self.keys)
    }

    pub fn text_length(&self) -> usize {
        self.keys.iter().map(|kv| kv.key.len().saturating_add(kv.value.len()).saturating_add(2)).sum()
    }

    /// Adds the whole tree to a response and returns its top directory.
    pub fn add(&self, builder: &mut Builder, nodes: Nodes<'_>, tree_key: &TreeKey) -> Result<Node> {
        let node = match tree_key.is_root() {
            // v2's root has neither a name nor indexes.
            true => Node { is_dir: true, ..Node::default() },
            false => {
                let has_marker = self.itself.key == tree_key.directory();
                let lease = if has_marker { self.itself.lease } else { 0 };
                nodes.add_directory(builder, tree_key.key(), &KeyValue { lease, ..self.itself.clone() })?
            }
        };
        let begin = builder.begin_children();
        builder.reserve_children(self.keys.len());
        let directory = tree_key.directory();
        let mut open: Vec<OpenDirectory<'_>> = Vec::new();
        let mut file: &[u8] = b"";
        for kv in &self.keys {
            while let Some(innermost) = open.pop_if(|innermost| !kv.key.starts_with(innermost.directory)) {
                innermost.close(builder)?;
            }
            // A v3 program can create a file and a directory with the same name. Only the file is shown.
            if !file.is_empty() && kv.key.strip_prefix(file).is_some_and(|rest| rest.starts_with(b"/")) {
                continue;
            }
            let mut prefix_length = open.last().map_or(directory.len(), |innermost| innermost.directory.len());
            while let Some(slash) =
                kv.key.get(prefix_length..).and_then(|rest| rest.iter().position(|byte| *byte == b'/'))
            {
                prefix_length += slash + 1;
                memory::reserve(&mut open, 1, "the directories of an answer")?;
                open.push(OpenDirectory::new(builder, nodes, kv, prefix_length)?);
            }
            if prefix_length < kv.key.len()
                && let Some(node) = nodes.add(builder, kv)?
            {
                builder.add_child(node)?;
                file = &kv.key;
            }
        }
        while let Some(innermost) = open.pop() {
            innermost.close(builder)?;
        }
        Ok(Node { children: builder.end_children(begin)?, ..node })
    }
}

impl<'a> OpenDirectory<'a> {
    /// Opens the directory named by the first `length` bytes of `kv`'s key, which is its marker or a key in it.
    fn new(builder: &mut Builder, nodes: Nodes<'_>, kv: &'a KeyValue, length: usize) -> Result<OpenDirectory<'a>> {
        let directory = kv.key.get(..length).unwrap_or_default();
        let is_marker = length == kv.key.len();
        let lease = if is_marker { kv.lease } else { 0 };
        let key = node_key(nodes.root, directory).map_or("", |node_key| node_key.key);
        let node = nodes.add_directory(builder, key, &KeyValue { lease, ..kv.clone() })?;
        Ok(OpenDirectory { directory, node, begin: builder.begin_children() })
    }

    fn close(self, builder: &mut Builder) -> Result<()> {
        let children = builder.end_children(self.begin)?;
        builder.add_child(Node { children, ..self.node })
    }
}

/// Sorts the slash before every other byte: `/a/b` precedes `/a-b`.
fn by_names(left: &[u8], right: &[u8]) -> Ordering {
    let rank = |byte: u8| if byte == b'/' { 0 } else { u16::from(byte) + 1 };
    match left.iter().zip(right).find(|(left, right)| left != right) {
        Some((left, right)) => rank(*left).cmp(&rank(*right)),
        None => left.len().cmp(&right.len()),
    }
}

/// An entry in the form that `Nodes` takes. It shares the buffer.
pub fn stored(entry: &Entry, buffer: &Bytes) -> KeyValue {
    let Entry { key, value, version, create_revision, mod_revision, lease } = *entry;
    let [key, value] = [key, value].map(|span| buffer.slice_ref(span.of(buffer)));
    KeyValue { key, value, version, create_revision, mod_revision, lease }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::keys::lifetimes::Lifetimes;
    use crate::types::keys::KeysSettings;
    use crate::types::response::Response;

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

    fn tree(flat: &[&str]) -> Response {
        let keys = flat.iter().map(|key| KeyValue { key: key.to_string().into(), ..KeyValue::default() }).collect();
        let tree_key = TreeKey::new("key", &KeysSettings::default(), "/").expect("the root");
        let mut builder = Builder::with_text_capacity(0).expect("room");
        let nodes = Nodes { root: "", lifetimes: &Lifetimes::default() };
        let node = Tree::new(KeyValue::default(), keys).add(&mut builder, nodes, &tree_key).expect("room");
        builder.set_node(node);
        builder.finish(1, b"").expect("room")
    }

    /// `/a(/a/b /a/c)` for a directory with two children.
    fn render(response: &Response, node: &Node) -> String {
        let below: Vec<_> =
            response.nodes()[response.children(node)].iter().map(|node| render(response, node)).collect();
        let key = String::from_utf8_lossy(response.text(node.key));
        if node.is_dir { format!("{key}({})", below.join(" ")) } else { key.into() }
    }

    #[test]
    fn flat_keys_are_a_tree_with_siblings_in_the_order_of_their_names() {
        let cases: [(&[&str], &str); 5] = [
            (&[], "()"),
            (&["/a-b", "/a/", "/a/x", "/b"], "(/a(/a/x) /a-b /b)"),
            (&["/a/", "/a/b/", "/a/b/c/", "/d/"], "(/a(/a/b(/a/b/c())) /d())"),
            (&["/a/b/c", "/a/d", "/e/f"], "(/a(/a/b(/a/b/c) /a/d) /e(/e/f))"),
            (&["/a", "/a-b", "/a/b/c", "/a/d"], "(/a /a-b)"),
        ];
        for (flat, expected) in cases {
            let response = tree(flat);
            assert_eq!(render(&response, response.node().expect("a node")), expected, "{flat:?}");
        }
    }

    /// A v3 program can create such a key, and a listing would repeat the full name of each of its directories.
    #[test]
    fn the_names_of_directories_do_not_fill_the_memory() {
        let key = KeyValue { key: "/a".repeat(100_000).into(), ..KeyValue::default() };
        let tree_key = TreeKey::new("key", &KeysSettings::default(), "/").expect("the root");
        let mut builder = Builder::with_text_limit(200_000, 1 << 20).expect("room");
        let nodes = Nodes { root: "", lifetimes: &Lifetimes::default() };
        let result = Tree::new(KeyValue::default(), vec![key]).add(&mut builder, nodes, &tree_key);
        assert_eq!(result.expect_err("too much").status(), crate::common::status::Status::TooLarge);
    }

    #[test]
    fn no_tree_is_too_deep() {
        let response = tree(&[&"/a".repeat(2000)]);
        assert_eq!(response.nodes().len(), 2000);
    }
}
