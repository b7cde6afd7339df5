//! A copy-on-write B+ tree of records. A clone shares all nodes, and a change copies only the path to its key. Nodes
//! know their size, so counting a range takes logarithmic time. Each record has an allocation of its own, so that it
//! does not keep its page or batch in memory.

use std::cell::Cell;
use std::cmp::Ordering;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;

use crate::common::error::Result;
use crate::common::key_value::{Entry, Span};
use crate::common::memory;
use crate::common::memory::SmallAllocations;

/// The bounds on the records of a node. Only the root may have fewer.
const MIN_WIDTH: usize = 8;
const MAX_WIDTH: usize = 32;

/// About what a change allocates while a clone shares the tree: a leaf and its sibling. Many changes share a branch.
pub const BYTES_PER_CHANGE: usize = 2 * MAX_WIDTH * size_of::<Record>();

#[derive(Clone, Default)]
pub struct Tree(Arc<Node>);

#[derive(Clone, Default)]
struct Node {
    /// Sorted by key. A branch has the first record of each child.
    records: Vec<Record>,
    /// Empty in a leaf.
    children: Vec<Arc<Node>>,
    /// The number of records in this subtree's leaves.
    len: usize,
}

impl Tree {
    pub fn len(&self) -> usize {
        self.0.len
    }

    pub fn get(&self, key: &[u8]) -> Option<&Record> {
        let mut node = &self.0;
        loop {
            match node.search(key) {
                Ok(at) => return node.records.get(at),
                Err(at) => node = node.children.get(at.checked_sub(1)?)?,
            }
        }
    }

    /// The number of smaller keys.
    pub fn rank(&self, key: &[u8]) -> usize {
        let (mut node, mut rank) = (&self.0, 0);
        loop {
            let (Ok(smaller) | Err(smaller)) = node.search(key);
            let Some([before @ .., child]) = node.children.get(..smaller) else { return rank + smaller };
            rank += total_len(before);
            node = child;
        }
    }

    /// Passes the records with these ranks to `visitor`, in order.
    pub fn visit<'a>(&'a self, ranks: Range<usize>, visitor: &mut dyn FnMut(&'a [Record])) {
        self.0.visit(ranks, visitor);
    }

    /// Converts all records, in order.
    pub fn map<'a, T>(&'a self, convert: impl Fn(&'a Record) -> T) -> Result<Vec<T>> {
        let mut converted = memory::vec_with_capacity(self.len(), "an answer")?;
        self.visit(0..self.len(), &mut |records| converted.extend(records.iter().map(&convert)));
        Ok(converted)
    }

    /// The record with the highest mod revision. Reads all of them.
    pub fn newest(&self) -> Option<&Record> {
        let mut newest = None;
        self.visit(0..self.len(), &mut |records| {
            newest = records.iter().chain(newest).max_by_key(|record| record.entry().mod_revision);
        });
        newest
    }

    /// Inserts or replaces the record of `key`. `None` removes it.
    pub fn set(&mut self, key: &[u8], record: Option<Record>) {
        let root = Arc::make_mut(&mut self.0);
        root.set(key, record);
        if root.records.len() > MAX_WIDTH {
            let child = std::mem::take(root);
            root.len = child.len;
            root.insert_child(0, child);
            root.rebalance(0);
        } else if let [only] = root.children.as_slice() {
            self.0 = only.clone();
        }
    }
}

fn total_len(nodes: &[Arc<Node>]) -> usize {
    nodes.iter().map(|node| node.len).sum()
}

impl Node {
    /// Like `binary_search`, which has no branches and so cannot load the next key during a comparison.
    fn search(&self, key: &[u8]) -> Result<usize, usize> {
        let (mut rest, mut start) = (self.records.as_slice(), 0);
        while let (before, [middle, after @ ..]) = rest.split_at(rest.len() / 2) {
            match key.cmp(middle.key()) {
                Ordering::Less => rest = before,
                Ordering::Equal => return Ok(start + before.len()),
                Ordering::Greater => (rest, start) = (after, start + before.len() + 1),
            }
        }
        Err(start)
    }

    fn visit<'a>(&'a self, Range { mut start, mut end }: Range<usize>, visitor: &mut dyn FnMut(&'a [Record])) {
        if self.children.is_empty() {
            return visitor(self.records.get(start..end).unwrap_or_default());
        }
        for child in &self.children {
            if start >= end {
                return;
            }
            if start < child.len {
                child.visit(start..end.min(child.len), visitor);
            }
            (start, end) = (start.saturating_sub(child.len), end.saturating_sub(child.len));
        }
    }

    fn set(&mut self, key: &[u8], record: Option<Record>) {
        let found = self.search(key);
        let at = found.unwrap_or_else(|at| at.saturating_sub(1));
        if let Some(child) = self.children.get_mut(at) {
            self.len -= child.len;
            Arc::make_mut(child).set(key, record);
            self.len += child.len;
            return self.rebalance(at);
        }
        if let Ok(at) = found {
            self.records.remove(at);
        }
        if let (Ok(at) | Err(at), Some(record)) = (found, record) {
            // Doubling would leave most leaves half empty.
            self.records.reserve_exact(1);
            self.records.insert(at, record);
        }
        self.len = self.records.len();
    }

    /// Restores the width of a child that has changed, and the copy of its first record.
    fn rebalance(&mut self, mut at: usize) {
        let mut sibling = None;
        if self.children.get(at).is_some_and(|child| child.records.len() < MIN_WIDTH) {
            at = at.saturating_sub(1);
            self.records.remove(at + 1);
            sibling = Some(self.children.remove(at + 1));
        }
        let Some(child) = self.children.get_mut(at).map(Arc::make_mut) else { return };
        if let Some(sibling) = sibling {
            child.records.extend_from_slice(&sibling.records);
            child.children.extend_from_slice(&sibling.children);
            child.len += sibling.len;
        }
        if let (Some(copy), Some(first)) = (self.records.get_mut(at), child.records.first()) {
            copy.clone_from(first);
        }
        if child.records.len() > MAX_WIDTH {
            let half = child.split();
            self.insert_child(at + 1, half);
        }
    }

    fn insert_child(&mut self, at: usize, child: Node) {
        if let Some(first) = child.records.first() {
            self.records.insert(at, first.clone());
            self.children.insert(at, Arc::new(child));
        }
    }

    /// Removes and returns the upper half.
    fn split(&mut self) -> Node {
        let middle = self.records.len() / 2;
        let records = self.records.split_off(middle);
        let children = self.children.split_off(middle.min(self.children.len()));
        let len = if children.is_empty() { records.len() } else { total_len(&children) };
        self.len -= len;
        self.records.shrink_to_fit();
        Node { records, children, len }
    }
}

const WHAT: &str = "a mirror";

thread_local! {
    /// Of all batches of all mirrors, because only their sum may be large.
    static ALLOCATIONS: Cell<SmallAllocations> = Cell::default();
}

/// Fails before the allocations of the mirrors use up the memory.
pub fn announce_allocation(bytes: usize) -> Result<()> {
    let mut allocations = ALLOCATIONS.get();
    let result = allocations.add(bytes, WHAT);
    ALLOCATIONS.set(allocations);
    result
}

#[derive(Clone)]
pub struct Record {
    /// The value, a NUL, the key, a NUL and four numbers. The value separates the key, which every search reads, from
    /// the reference count.
    bytes: Arc<[u8]>,
    key: Span,
}

impl Record {
    pub fn key(&self) -> &[u8] {
        self.key.of(&self.bytes)
    }

    pub fn value(&self) -> &[u8] {
        self.value_span().of(&self.bytes)
    }

    fn value_span(&self) -> Span {
        Span { start: 0, len: self.key.start - 1 }
    }

    /// The buffer to which `entry` refers.
    pub fn buffer(&self) -> &[u8] {
        self.bytes.get(..=self.key.end()).unwrap_or_default()
    }

    /// Like `buffer`, but keeps the record alive.
    pub fn share(&self) -> Bytes {
        Bytes::from_owner(self.bytes.clone())
    }

    pub fn entry(&self) -> Entry {
        let numbers = self.bytes.as_rchunks().1.last_chunk().copied().unwrap_or_default();
        let [version, create_revision, mod_revision, lease] = numbers.map(i64::from_ne_bytes);
        Entry { key: self.key, value: self.value_span(), version, create_revision, mod_revision, lease }
    }
}

/// Copies key-values into records, and fails before memory runs out.
#[derive(Default)]
pub struct Copier {
    scratch: Vec<u8>,
}

impl Copier {
    pub fn copy(&mut self, buffer: &[u8], entry: &Entry) -> Result<Record> {
        let numbers = [entry.version, entry.create_revision, entry.mod_revision, entry.lease].map(i64::to_ne_bytes);
        let pieces = [entry.value.of(buffer), b"\0", entry.key.of(buffer), b"\0", numbers.as_flattened()];
        let size = pieces.iter().map(|piece| piece.len()).sum();
        self.scratch.clear();
        memory::reserve(&mut self.scratch, size, WHAT)?;
        pieces.iter().for_each(|piece| self.scratch.extend_from_slice(piece));
        announce_allocation(size)?;
        memory::check_available(size, WHAT)?;
        let key = Span { start: entry.value.len + 1, len: entry.key.len };
        Ok(Record { bytes: self.scratch.as_slice().into(), key })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::Copier;
    use super::*;
    use crate::common::key_value::{Entry, Span};

    const KEYS: u16 = 3000;

    /// The version of each key.
    type Model = BTreeMap<[u8; 2], i64>;

    fn assert_balanced(node: &Node) {
        for child in &node.children {
            assert!((MIN_WIDTH..=MAX_WIDTH).contains(&child.records.len()));
            assert_balanced(child);
        }
    }

    fn assert_same(tree: &Tree, model: &Model) {
        assert_balanced(&tree.0);
        assert_eq!(tree.len(), model.len());
        let mut rank = 0;
        for key in (0..=KEYS).map(u16::to_be_bytes) {
            assert_eq!(tree.get(&key).map(|record| record.entry().version), model.get(&key).copied());
            assert_eq!(tree.rank(&key), rank);
            rank += usize::from(model.contains_key(&key));
        }
        let (ranks, mut visited) = (model.len() / 5..model.len() / 2, Vec::new());
        tree.visit(ranks.clone(), &mut |records| visited.extend(records.iter().map(Record::key)));
        assert_eq!(visited, model.keys().collect::<Vec<_>>()[ranks]);
    }

    #[test]
    fn it_behaves_like_a_map_and_its_clones_do_not_change() {
        let (mut tree, mut model, mut random) = (Tree::default(), Model::new(), fastrand::Rng::with_seed(1));
        for percent_puts in [100, 90, 50, 10, 0, 0, 0, 0, 1, 70] {
            let before = (tree.clone(), model.clone());
            for version in 0..6000 {
                let key = random.u16(..KEYS).to_be_bytes();
                if random.u8(..100) < percent_puts {
                    let entry = Entry { key: Span { start: 0, len: 2 }, version, ..Entry::default() };
                    tree.set(&key, Some(Copier::default().copy(&key, &entry).unwrap()));
                    model.insert(key, version);
                } else {
                    tree.set(&key, None);
                    model.remove(&key);
                }
            }
            assert_same(&tree, &model);
            assert_same(&before.0, &before.1);
        }
    }
}
