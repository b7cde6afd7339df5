//! A tree of the source at one index, as a sorted list.

use super::entry::Entry;
use super::error::Result;
use super::migration::Migration;
use super::path;
use super::report::Finding;
use super::source::{Reading, SourceNode};
use crate::compat::keys::format;
use crate::types::response::Node;

pub struct Listing<'a> {
    /// The name of its top.
    pub tree: &'a str,
    pub reading: Reading,
    items: Vec<Item>,
}

struct Item {
    path: String,
    node: Node,
    is_in_order: bool,
    /// Whether it is listed only so that an earlier copy stays.
    is_refused: bool,
}

impl Listing<'_> {
    pub fn len(&self) -> usize {
        self.items.len()
    }

    pub fn node(&self, path: &str) -> Option<&Node> {
        let position = self.items.binary_search_by(|item| item.path.as_str().cmp(path)).ok()?;
        self.items.get(position).map(|item| &item.node)
    }

    pub fn has_directory(&self, name: &str) -> bool {
        name.is_empty() || self.node(&format::marker_of(name)).is_some()
    }

    /// Returns None if the item at that position is not to be copied.
    pub fn entry(&self, migration: &Migration<'_>, position: usize) -> Option<Entry> {
        let (item, later) = self.items.get(position..)?.split_first().filter(|(item, _)| !item.is_refused)?;
        let found = SourceNode { response: self.reading.response.as_ref()?, node: &item.node };
        let mut entry = migration.entry_of(found, item.path.clone(), self.reading.index, self.reading.read_at);
        entry.is_in_order = item.is_in_order;
        entry.is_listed = true;
        if item.node.is_dir {
            entry.key_count = later.partition_point(|other| other.path.starts_with(&item.path));
        }
        Some(entry)
    }
}

impl<'a> Migration<'a> {
    /// Reports queues, and reports and leaves out what cannot be copied.
    pub fn list(&mut self, tree: &'a str) -> Result<Listing<'a>> {
        let reading = self.fetch_tree(tree)?;
        self.listed_at.insert(tree, reading.index);
        let mut items = Vec::new();
        match reading.node() {
            None => self.report.found(Finding::NoSource, tree),
            Some(top) if tree.is_empty() => self.add_children(&mut items, top),
            Some(top) => self.add_node(&mut items, top, top.was_created_in_order()),
        }
        items.sort_unstable_by(|left, right| left.path.cmp(&right.path));
        Ok(Listing { tree, reading, items })
    }

    fn add_children(&mut self, items: &mut Vec<Item>, directory: SourceNode<'_>) {
        let is_queue = directory.children().any(SourceNode::was_created_in_order);
        for child in directory.children() {
            self.add_node(items, child, is_queue);
        }
    }

    fn add_node(&mut self, items: &mut Vec<Item>, found: SourceNode<'_>, is_in_queue: bool) {
        let Some(path) = self.admit(found) else { return };
        let node = *found.node;
        if self.options.no_markers && node.is_dir && found.children().next().is_none() {
            self.report.found(Finding::EmptyDirectory, &path);
        }
        // A set gives an entry a later created index, so only its neighbours tell it from a key that a program has numbered.
        let could_be_in_order = path::in_order_number(&path).is_some_and(|number| number <= node.created_index);
        let is_in_order = could_be_in_order && is_in_queue && !node.is_dir;
        if could_be_in_order && !is_in_order && !self.options.verifies() {
            self.report.found(Finding::Numbered, path::parent(&path));
        }
        let is_refused = is_in_order && !self.admit_to_queue(&path);
        items.push(Item { path, node, is_in_order, is_refused });
        self.add_children(items, found);
    }

    /// Reports the queue of an in-order key, and returns whether the key may be copied.
    pub fn admit_to_queue(&mut self, path: &str) -> bool {
        if self.options.verifies() {
            return true;
        }
        let finding = if self.options.renumber { Finding::Renumbered } else { Finding::Queue };
        self.report.found(finding, path::parent(path));
        self.options.renumber
    }
}
