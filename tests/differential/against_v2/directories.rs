//! What v3 does otherwise than v2 where directories have TTLs, predicted from what v2 has stored.

use std::collections::BTreeMap;

use crate::answer::Node;
use crate::operation::{Operation, PrevExist};

/// All that was written, also hidden keys, which v2 does not list.
#[derive(Default)]
pub(crate) struct Directories(BTreeMap<String, Written>);

#[derive(Clone, Copy)]
struct Written {
    is_dir: bool,
    ttl_ms: Option<u64>,
    modified_index: u64,
}

/// What a write does on v3 besides.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    None,
    /// The refresh of a directory takes no revision.
    Renewal,
    /// The plain files with these indexes of v2 get a new one.
    Move(Vec<u64>),
}

impl Directories {
    /// Whether v3 has to refuse this write, where v2 would carry it out. `before` is what v2 has at its key.
    pub(crate) fn refuses(&self, operation: &Operation, before: Option<&Node>) -> bool {
        let Some(ttl_ms) = ttl_of(operation) else { return false };
        let key = resolved(operation.key());
        let is_append = matches!(operation, Operation::CreateInOrder { .. });
        let is_around = |(other, _): &(&String, &Written)| is_below(&key, other) || (is_append && **other == key);
        let outer_ttl_ms = self.0.iter().filter(is_around).find_map(|(_, written)| written.ttl_ms);
        if !is_about_a_directory(operation, before) {
            return outer_ttl_ms.is_some_and(|outer| outer < ttl_ms);
        }
        let is_in_the_way = |inner: &Written| inner.ttl_ms.is_some_and(|inner_ms| inner.is_dir || inner_ms > ttl_ms);
        outer_ttl_ms.is_some() || self.below(&key).any(is_in_the_way)
    }

    /// Takes a write that has succeeded, with the node that v2 has at its key afterwards.
    pub(crate) fn learn(&mut self, operation: &Operation, before: Option<&Node>, after: Option<&Node>) -> Effect {
        let Some(after) = after else {
            let key = resolved(operation.key());
            self.0.retain(|other, _| *other != key && !is_below(other, &key));
            return Effect::None;
        };
        let written = Written { is_dir: after.is_dir, ttl_ms: ttl_of(operation), modified_index: after.modified_index };
        let former_ttl_ms = self.0.insert(after.key.clone(), written).and_then(|former| former.ttl_ms);
        if !after.is_dir || !before.is_some_and(|before| before.is_dir) {
            return Effect::None;
        }
        if former_ttl_ms != written.ttl_ms {
            let plain = self.below(&after.key).filter(|inner| !inner.is_dir && inner.ttl_ms.is_none());
            return Effect::Move(plain.map(|file| file.modified_index).collect());
        }
        if is_refresh(operation) { Effect::Renewal } else { Effect::None }
    }

    fn below(&self, directory: &str) -> impl Iterator<Item = &Written> {
        self.0.iter().filter(move |(key, _)| is_below(key, directory)).map(|(_, written)| written)
    }
}

pub(crate) fn is_refresh(operation: &Operation) -> bool {
    matches!(operation, Operation::Set { options, .. } if options.refresh && options.prev_exist != PrevExist::NoExist)
}

fn ttl_of(operation: &Operation) -> Option<u64> {
    match operation {
        Operation::Set { options, .. } => options.ttl_ms,
        Operation::CreateInOrder { ttl_ms, .. } => *ttl_ms,
        _ => None,
    }
}

/// An update or a swap takes its key as it finds it.
fn is_about_a_directory(operation: &Operation, before: Option<&Node>) -> bool {
    let Operation::Set { options, .. } = operation else { return false };
    let keeps_kind = options.prev_exist == PrevExist::Exist || options.prev_index != 0;
    if keeps_kind && options.prev_exist != PrevExist::NoExist {
        before.is_some_and(|node| node.is_dir)
    } else {
        options.dir
    }
}

fn is_below(key: &str, directory: &str) -> bool {
    key.strip_prefix(directory).is_some_and(|rest| rest.starts_with('/'))
}

/// The key as v2 names it.
fn resolved(key: &str) -> String {
    let mut names = vec!["v2", "keys"];
    for name in key.split('/') {
        match name {
            "" | "." => {}
            ".." => drop(names.pop()),
            _ => names.push(name),
        }
    }
    names.iter().skip(2).map(|name| format!("/{name}")).collect()
}
