//! Converts v3 events to changes of v2's tree. A transaction changes several flat keys at one revision, and most of
//! them are not events in v2. v3 events do not distinguish an expiry from a delete, so the leases of removed keys are
//! checked.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;

use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::compat::State;
use crate::compat::keys::format::{self, NodeKey, is_refreshed, node_key};
use crate::compat::keys::lease_query::{LEASES, LeaseQuery, Question};
use crate::compat::keys::lifetimes::Lifetimes;
use crate::rt::clock;

use crate::compat::keys::nodes;
use crate::compat::keys::nodes::Nodes;
use crate::compat::keys::tree_key::TreeKey;
use crate::rt::context::within;
use crate::types::kv::events::Event;
use crate::types::response::{Builder, Node, Response};
use crate::v3::Api;
use crate::v3::wire::decode::index;
use crate::v3::wire::messages::{KeyValue, ResponseHeader};

pub const CHANGES: &str = "the changes of one moment";

/// One change of a file or a directory.
#[derive(Clone, Copy)]
pub struct Change<'a> {
    node_key: NodeKey<'a>,
    kv: Stored<'a>,
    previous: Option<Stored<'a>>,
    is_removal: bool,
    /// Whether it is a removal that its lease has to tell from an expiry.
    may_be_expiry: bool,
}

/// A key-value in the buffer of its message.
#[derive(Clone, Copy)]
struct Stored<'a> {
    entry: &'a Entry,
    buffer: &'a Bytes,
}

/// The changes of one revision as v2 would report them. This omits:
/// - refreshes;
/// - markers that are put because a key is created or moved below them;
/// - keys that move to another lease with their directory;
/// - keys that are removed with their directory;
/// - a file replaced by a directory or the reverse, which becomes the previous node.
pub fn changes_in_revision<'a>(root: &str, events: &[Event<'a>]) -> Result<Vec<Change<'a>>> {
    let mut changed = memory::collect(events.iter().filter_map(|event| Change::new(root, event)), CHANGES)?;
    if changed.len() == 1 {
        changed.retain(|change| !change.is_move());
        return Ok(changed);
    }
    let flat = |is_removal: bool| {
        let of_kind = changed.iter().filter(move |changed| changed.is_removal == is_removal);
        of_kind.map(Change::flat).collect::<BTreeSet<_>>()
    };
    let (put, removed) = (flat(false), flat(true));
    let reported = changed.iter().filter_map(|one| {
        let other = one.other_kind();
        if one.is_removal {
            let is_ancestor_removed = directories_above(one.flat()).any(|directory| removed.contains(directory));
            return (!is_ancestor_removed && !put.contains(&*other)).then_some(*one);
        }
        if one.is_move() {
            return None;
        }
        let replaced = removed.contains(&*other).then(|| changed.iter().find(|changed| changed.flat() == other));
        let is_implicit = one.node_key.is_directory && !one.changes_ttl() && has_another_below(&put, one.flat());
        (!is_implicit).then(|| Change { previous: one.previous.or_else(|| replaced.flatten()?.previous), ..*one })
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

impl<'a> Change<'a> {
    /// Returns None for a refresh, and for a key outside the tree.
    fn new(root: &str, event: &Event<'a>) -> Option<Change<'a>> {
        let is_refresh = |previous: &Entry| {
            is_refreshed(event.entry.lease, Some(previous.lease)) && previous.value.of(event.buffer) == event.value()
        };
        if !event.is_delete && event.previous.is_some_and(is_refresh) {
            return None;
        }
        let stored = |entry| Stored { entry, buffer: event.buffer };
        Some(Change {
            node_key: node_key(root, event.key())?,
            kv: stored(event.entry),
            previous: event.previous.map(stored),
            is_removal: event.is_delete,
            may_be_expiry: event.is_delete,
        })
    }

    /// A key without a TTL of its own expires only with its directory, and is then no change of its own. So if the watch
    /// includes that directory's marker, the key was deleted.
    pub fn for_watch_of(self, tree_key: &TreeKey) -> Change<'a> {
        let expiring = self.previous.and_then(|previous| format::directory_of(self.flat(), previous.entry.lease));
        let is_plain_key_inside =
            expiring.is_some_and(|marker| marker != self.flat() && marker.starts_with(&tree_key.directory()));
        Change { may_be_expiry: self.may_be_expiry && !is_plain_key_inside, ..self }
    }

    pub fn revision(&self) -> i64 {
        self.kv.entry.mod_revision
    }

    /// Its key in v3.
    fn flat(&self) -> &'a [u8] {
        self.kv.entry.key.of(self.kv.buffer)
    }

    /// Any other write leaves a key without a TTL of its own on the lease that it had.
    fn is_move(&self) -> bool {
        let Some(previous) = self.previous else { return false };
        let is_plain = previous.own_lease() == 0 && self.kv.own_lease() == 0;
        !self.is_removal
            && is_plain
            && previous.entry.lease != self.kv.entry.lease
            && previous.value() == self.kv.value()
    }

    /// Only an update gives an existing directory a TTL, repeats it or takes it away.
    fn is_update_of_ttl(&self) -> bool {
        let has_ttl = |stored: Stored<'_>| format::is_of_directory(stored.own_lease());
        self.kv.entry.version > 1 && (has_ttl(self.kv) || self.previous.is_some_and(has_ttl))
    }

    fn changes_ttl(&self) -> bool {
        match self.previous {
            Some(previous) => previous.own_lease() != self.kv.own_lease(),
            None => self.kv.entry.version == 1 && self.kv.own_lease() != 0,
        }
    }

    /// For a file, the marker of a directory with the same name, and the reverse.
    fn other_kind(&self) -> Vec<u8> {
        match self.flat().strip_suffix(b"/") {
            Some(file) => file.to_vec(),
            None => [self.flat(), b"/"].concat(),
        }
    }

    /// Whether a watch of `tree_key` sees this change: its own key, and if recursive all keys below that are not
    /// hidden.
    pub fn is_visible_to(&self, tree_key: &TreeKey, recursive: bool) -> bool {
        let Some(below) = self.node_key.key.strip_prefix(tree_key.key().trim_end_matches('/')) else { return false };
        below.is_empty() || (recursive && below.starts_with('/') && !below.contains("/_"))
    }

    /// v3 events do not include a write's conditions, so the action of a new key is a setting.
    fn action(&self, nodes: &Nodes<'_>, new_keys_as_set: bool) -> &'static str {
        match (self.is_removal, self.previous) {
            (true, Some(previous)) if self.may_be_expiry && nodes.lifetimes.has_expired(previous.entry.lease) => {
                "expire"
            }
            (true, _) => "delete",
            (false, _) if self.is_update_of_ttl() => "update",
            (false, None) if self.kv.entry.version == 1 && (!new_keys_as_set || self.has_in_order_name()) => "create",
            (false, _) => "set",
        }
    }

    fn has_in_order_name(&self) -> bool {
        let name = self.node_key.key.rsplit('/').next().unwrap_or_default();
        format::is_in_order_name(name)
    }

    /// The size of its keys and values in bytes.
    pub fn size(&self) -> usize {
        let length = |kv: Stored<'_>| kv.entry.key.len as usize + kv.entry.value.len as usize;
        length(self.kv).saturating_add(self.previous.map_or(0, length))
    }

    pub fn event(&self, nodes: &Nodes<'_>, cluster_id: u64, new_keys_as_set: bool) -> Result<Response> {
        let mut builder = Builder::with_text_capacity(self.size())?;
        let name = self.action(nodes, new_keys_as_set);
        let action = builder.add_text(name.as_bytes())?;
        builder.set_action(action);
        if let Some(node) = self.node(&mut builder, nodes)? {
            builder.set_node(node);
        }
        if let Some(previous) = self.previous
            && let Some(mut node) = nodes.add(&mut builder, &previous.to_message())?
        {
            node.lifetime = if name == "expire" && previous.own_lease() != 0 {
                Lifetimes::add_expired(&mut builder)?
            } else {
                // The writer may have renewed the lease for another key since.
                nodes.lifetimes.add_as_guess(&mut builder, previous.own_lease())?
            };
            builder.set_prev_node(node);
        }
        builder.finish(index(self.kv.entry.mod_revision), format!("{:x}", cluster_id).as_bytes())
    }

    fn node(&self, builder: &mut Builder, nodes: &Nodes<'_>) -> Result<Option<Node>> {
        let kv = self.kv.to_message();
        let revision = kv.mod_revision;
        if !self.is_removal {
            return Ok(nodes.add(builder, &kv)?.map(|node| nodes::changed_at(node, revision)));
        }
        // A delete event has only the key. The create revision comes from the previous node.
        let create_revision = self.previous.map_or(0, |previous| previous.entry.create_revision);
        Ok(nodes.add(builder, &KeyValue { create_revision, ..kv })?.map(|node| nodes::removed(node, revision)))
    }
}

impl<'a> Stored<'a> {
    fn value(self) -> &'a [u8] {
        self.entry.value.of(self.buffer)
    }

    fn own_lease(self) -> i64 {
        format::own_lease(self.entry.key.of(self.buffer), self.entry.lease)
    }

    fn to_message(self) -> KeyValue {
        nodes::stored(self.entry, self.buffer)
    }
}

/// After this time the events are delivered with guesses, and an expiry as a delete.
const TIMEOUT: Duration = Duration::from_secs(2);

/// Fetches the lifetimes of the changed keys. An overwritten value shows its whole TTL, which the client may know already.
pub async fn fetch_lifetimes(api: &Api, state: &State, changes: &[Change<'_>]) -> Result<Lifetimes> {
    let overwritten = || changes.iter().filter(|change| !change.is_removal).filter_map(|change| change.previous);
    let known = &state.known_leases;
    let put = || changes.iter().filter(|change| change.kv.own_lease() != 0).map(|change| change.kv.entry);
    let unknown =
        || put().filter(|entry| known.fresh(entry.lease, entry.mod_revision).is_none()).map(|entry| entry.lease);
    let (turn, is_late) = match unknown().next() {
        Some(lease) => {
            clock::timeout(TIMEOUT, Box::pin(known.turn(lease))).await.map_or((None, true), |turn| (turn, false))
        }
        None => (None, false),
    };
    let fresh = put().filter_map(|entry| Some((entry.lease, Some(known.fresh(entry.lease, entry.mod_revision)?))));
    let fresh = memory::collect(fresh, LEASES)?;
    // A refresh gives its key another lease without an event.
    let never_seen = overwritten().map(Stored::own_lease).filter(|lease| *lease != 0 && known.last(*lease).is_none());
    // Removals come first, because their action depends on the answer.
    let removed = changes.iter().filter(|change| change.may_be_expiry).filter_map(|change| change.previous);
    let removed = removed.map(|stored| stored.entry.lease);
    let asked = removed.chain(unknown().chain(never_seen).filter(|_| !is_late));
    let revision = changes.last().map_or(0, Change::revision);
    let query =
        LeaseQuery::new(asked.map(Question::about), known, ResponseHeader { revision, ..ResponseHeader::default() })?;
    if query.open_count() > 0 {
        drop(Box::pin(api.with_context(within(None, Some(TIMEOUT))).run(&query)).await);
    }
    drop(turn);
    let others = put().map(|entry| entry.lease).chain(overwritten().map(Stored::own_lease).filter(|lease| *lease != 0));
    let others = others.map(|lease| (lease, None));
    Lifetimes::collect(known, query.into_answers())?.or(known, fresh.into_iter())?.or(known, others)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::watch::fuzz::one_revision;
    use crate::types::kv::events::Chunk;
    use crate::v3::watch::fuzz::decode_chunk;

    /// `-/a` is a removal.
    fn events(flat: &[&str]) -> Chunk {
        decode_chunk(&one_revision(flat.iter().copied()), b"").expect("events").1
    }

    fn changes(events: &Chunk) -> Vec<Change<'_>> {
        changes_in_revision("", &events.iter().collect::<Vec<_>>()).expect("room")
    }

    fn reported(flat: &[&str]) -> Vec<String> {
        let show = |change: &Change<'_>| format!("{}{}", if change.is_removal { "-" } else { "" }, change.node_key.key);
        changes(&events(flat)).iter().map(show).collect()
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
        let replaced = changes(&events(&["-/a", "/a/"]))[0].previous.expect("a file").to_message();
        assert_eq!(replaced.key, "/a");
    }

    #[test]
    fn a_watch_sees_its_key_and_a_recursive_one_what_is_below_and_not_hidden() {
        let sees = |watched: &str, recursive: bool, changed: &str| {
            let tree_key = TreeKey::new("key", &Default::default(), watched).expect("a place");
            changes(&events(&[changed]))[0].is_visible_to(&tree_key, recursive)
        };
        assert!(
            sees("/a", false, "/a") && sees("/a", false, "/a/") && sees("/a", true, "/a/b/c") && sees("/", true, "/a")
        );
        assert!(!sees("/a", false, "/a/b") && !sees("/a", true, "/a-b") && !sees("/a", true, "/a.b/c"));
        assert!(!sees("/", true, "/_h") && !sees("/a", true, "/a/b/_h/c") && !sees("/a", true, "-/a/_h"));
        assert!(sees("/_h", false, "/_h") && sees("/a/_h", true, "/a/_h/c"));
    }
}
