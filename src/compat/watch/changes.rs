//! Converts v3 events to changes of v2's tree. A transaction changes several flat keys at one revision, and most of
//! them are not events in v2.

use std::collections::BTreeSet;

use crate::common::error::Result;
use crate::common::memory;
use crate::compat::keys::lease::is_refreshed;
use crate::compat::keys::nodes;
use crate::compat::keys::nodes::Nodes;
use crate::compat::keys::tree_key::{NodeKey, TreeKey, node_key};
use crate::types::response::{Builder, Node, Response};
use crate::v3::decode::index;
use crate::v3::messages::event::EventType;
use crate::v3::messages::{Event, KeyValue};

/// One change of a file or a directory.
#[derive(Debug, Clone, Copy)]
pub struct Change<'a> {
    key: &'a str,
    kv: &'a KeyValue,
    previous: Option<&'a KeyValue>,
    is_removal: bool,
}

/// A flat key that has changed.
#[derive(Clone, Copy)]
struct FlatChange<'a> {
    node_key: NodeKey<'a>,
    flat: &'a [u8],
    kv: &'a KeyValue,
    previous: Option<&'a KeyValue>,
    is_removal: bool,
}

/// The changes of one revision as v2 would report them. This omits:
/// - refreshes;
/// - markers that are put because a key is created below them;
/// - keys that are removed with their directory;
/// - a file replaced by a directory or the reverse, which becomes the previous node.
pub fn changes_in_revision<'a>(root: &str, events: &'a [Event]) -> Result<Vec<Change<'a>>> {
    const CHANGES: &str = "the changes of one moment";
    let changed = memory::collect(events.iter().filter_map(|event| FlatChange::new(root, event)), CHANGES)?;
    if let [only] = changed.as_slice() {
        return Ok(vec![only.to_change(None)]);
    }
    let flat = |is_removal: bool| {
        let of_kind = changed.iter().filter(move |changed| changed.is_removal == is_removal);
        of_kind.map(|changed| changed.flat).collect::<BTreeSet<_>>()
    };
    let (put, removed) = (flat(false), flat(true));
    let reported = changed.iter().filter_map(|one| {
        let other = one.other_kind();
        if one.is_removal {
            let is_ancestor_removed = directories_above(one.flat).any(|directory| removed.contains(directory));
            return (!is_ancestor_removed && !put.contains(&*other)).then(|| one.to_change(None));
        }
        let replaced = removed.contains(&*other).then(|| changed.iter().find(|changed| changed.flat == other));
        let is_implicit = one.node_key.is_directory && has_another_below(&put, one.flat);
        (!is_implicit).then(|| one.to_change(replaced.flatten()))
    });
    memory::collect(reported, CHANGES)
}

/// The markers of the key's ancestors.
fn directories_above(flat: &[u8]) -> impl Iterator<Item = &[u8]> {
    let inside = flat.get(..flat.len().saturating_sub(1)).unwrap_or_default();
    let slashes = inside.iter().enumerate().filter(|(_, byte)| **byte == b'/').map(|(position, _)| position);
    slashes.filter_map(|slash| flat.get(..=slash))
}

fn has_another_below(flat: &BTreeSet<&[u8]>, directory: &[u8]) -> bool {
    let mut after = flat.range::<[u8], _>((std::ops::Bound::Excluded(directory), std::ops::Bound::Unbounded));
    after.next().is_some_and(|next| next.starts_with(directory))
}

impl<'a> FlatChange<'a> {
    fn new(root: &str, event: &'a Event) -> Option<FlatChange<'a>> {
        let kv = event.kv.as_ref()?;
        let (previous, is_removal) = (event.prev_kv.as_ref(), event.r#type() == EventType::Delete);
        if !is_removal && is_refreshed(kv.lease, previous.map(|kv| kv.lease)) {
            return None;
        }
        Some(FlatChange { node_key: node_key(root, &kv.key)?, flat: &kv.key, kv, previous, is_removal })
    }

    /// For a file, the marker of a directory with the same name, and the reverse.
    fn other_kind(&self) -> Vec<u8> {
        match self.flat.strip_suffix(b"/") {
            Some(file) => file.to_vec(),
            None => [self.flat, b"/"].concat(),
        }
    }

    fn to_change(self, replaced: Option<&FlatChange<'a>>) -> Change<'a> {
        let previous = self.previous.or_else(|| replaced?.previous);
        Change { key: self.node_key.key, kv: self.kv, previous, is_removal: self.is_removal }
    }
}

impl Change<'_> {
    /// Whether a watch of `tree_key` sees this change: its own key, and if recursive all keys below that are not
    /// hidden.
    pub fn is_visible_to(&self, tree_key: &TreeKey, recursive: bool) -> bool {
        let Some(below) = self.key.strip_prefix(tree_key.key().trim_end_matches('/')) else { return false };
        below.is_empty() || (recursive && below.starts_with('/') && !below.contains("/_"))
    }

    /// v3 events do not include a write's conditions, so a new key is a create and every other put is a set.
    fn action(&self, nodes: &Nodes<'_>) -> &'static str {
        match (self.is_removal, self.previous) {
            (true, Some(previous)) if nodes.lifetimes.has_expired(previous.lease) => "expire",
            (true, _) => "delete",
            (false, None) if self.kv.version == 1 => "create",
            (false, _) => "set",
        }
    }

    /// The size of its keys and values in bytes.
    pub fn size(&self) -> usize {
        let length = |kv: &KeyValue| kv.key.len().saturating_add(kv.value.len());
        length(self.kv).saturating_add(self.previous.map_or(0, length))
    }

    pub fn event(&self, nodes: &Nodes<'_>, cluster_id: u64) -> Result<Response> {
        let mut builder = Builder::with_text_capacity(self.size())?;
        let action = builder.add_text(self.action(nodes).as_bytes())?;
        builder.set_action(action);
        if let Some(node) = self.node(&mut builder, nodes)? {
            builder.set_node(node);
        }
        if let Some(previous) = self.previous
            && let Some(node) = nodes.add(&mut builder, previous)?
        {
            builder.set_prev_node(node);
        }
        builder.finish(index(self.kv.mod_revision), format!("{:x}", cluster_id).as_bytes())
    }

    fn node(&self, builder: &mut Builder, nodes: &Nodes<'_>) -> Result<Option<Node>> {
        let revision = self.kv.mod_revision;
        if !self.is_removal {
            return Ok(nodes.add(builder, self.kv)?.map(|node| nodes::changed_at(node, revision)));
        }
        // A delete event has only the key. The create revision comes from the previous node.
        let removed = KeyValue { create_revision: self.previous.map_or(0, |kv| kv.create_revision), ..self.kv.clone() };
        Ok(nodes.add(builder, &removed)?.map(|node| nodes::removed(node, revision)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kv(key: &str) -> KeyValue {
        KeyValue { key: key.to_owned().into(), mod_revision: 7, version: 1, ..Default::default() }
    }

    /// `-/a` is a removal.
    fn events(flat: &[&str]) -> Vec<Event> {
        let event = |flat: &&str| match flat.strip_prefix('-') {
            Some(key) => Event { r#type: EventType::Delete.into(), kv: Some(kv(key)), prev_kv: Some(kv(key)) },
            None => Event { kv: Some(kv(flat)), ..Default::default() },
        };
        flat.iter().map(event).collect()
    }

    fn reported(flat: &[&str]) -> Vec<String> {
        let events = events(flat);
        let changes = changes_in_revision("", &events).expect("room");
        let show = |change: &Change<'_>| format!("{}{}", if change.is_removal { "-" } else { "" }, change.key);
        changes.iter().map(show).collect()
    }

    #[test]
    fn of_what_one_call_does_to_flat_keys_one_change_is_told() {
        for (what, flat, change) in [
            ("a set", &["/a"][..], "/a"),
            ("a set that makes its directories", &["/a/b/c", "/a/", "/a/b/"], "/a/b/c"),
            ("a directory that makes those above it", &["/a/b/c/", "/a/", "/a/b/"], "/a/b/c"),
            (
                "a create in order, which changes its directory",
                &["/q/00000000000000000007", "/q/"],
                "/q/00000000000000000007",
            ),
            ("a delete", &["-/a/b"], "-/a/b"),
            ("a delete of all that is in a directory", &["-/a/", "-/a/b", "-/a/c/", "-/a/c/d"], "-/a"),
            ("a directory in the place of a file", &["-/a", "/a/"], "/a"),
        ] {
            assert_eq!(reported(flat), [change], "{what}");
        }
    }

    #[test]
    fn what_others_do_in_one_transaction_is_told_one_by_one() {
        assert_eq!(reported(&["/b", "/a-x", "-/a", "/a.b/", "stranger"]), ["/b", "/a-x", "-/a", "/a.b"]);
        assert_eq!(reported(&["-/a/b", "-/a/c"]), ["-/a/b", "-/a/c"], "a directory without a marker");
    }

    #[test]
    fn what_a_directory_has_replaced_is_what_was_there() {
        let events = events(&["-/a", "/a/"]);
        let changes = changes_in_revision("", &events).expect("room");
        assert_eq!(changes[0].previous.map(|previous| &previous.key[..]), Some(&b"/a"[..]));
    }

    #[test]
    fn a_watch_sees_its_key_and_a_recursive_one_what_is_below_and_not_hidden() {
        let sees = |watched: &str, recursive: bool, changed: &str| {
            let tree_key = TreeKey::new("key", &Default::default(), watched).expect("a place");
            let events = events(&[changed]);
            changes_in_revision("", &events).expect("room")[0].is_visible_to(&tree_key, recursive)
        };
        assert!(
            sees("/a", false, "/a") && sees("/a", false, "/a/") && sees("/a", true, "/a/b/c") && sees("/", true, "/a")
        );
        assert!(!sees("/a", false, "/a/b") && !sees("/a", true, "/a-b") && !sees("/a", true, "/a.b/c"));
        assert!(!sees("/", true, "/_h") && !sees("/a", true, "/a/b/_h/c") && !sees("/a", true, "-/a/_h"));
        assert!(sees("/_h", false, "/_h") && sees("/a/_h", true, "/a/_h/c"));
    }
}
