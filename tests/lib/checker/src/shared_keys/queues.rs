//! In-order names are unique, and rise in the order of their commits, even if entries were deleted.

use std::collections::{BTreeMap, BTreeSet};

use super::history::{Call, History, Outcome, Request};
use crate::Violation;
use crate::in_order_queue::{self, Create, Entry};

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Commit<'a> {
    index: u64,
    key: &'a str,
    value: &'a str,
}

pub(super) fn check(history: &History) -> Vec<Violation> {
    let mut queues = BTreeMap::<&str, Vec<Create>>::new();
    for call in &history.calls {
        if let Request::Append { value, .. } = &call.request {
            queues.entry(&call.key).or_default().push(create(call, value));
        }
    }
    let mut violations = Vec::new();
    for (queue, creates) in queues {
        let commits = commits(history, queue);
        for (earlier, later) in commits.iter().zip(commits.iter().skip(1)) {
            if later.key <= earlier.key && !was_deleted_between(history, queue, earlier, later) {
                let what = "a name is not above that of the commit before it".to_owned();
                let around = vec![format!("{earlier:?}"), format!("{later:?}")];
                violations.push(Violation { of: queue.to_owned(), what, around });
            }
        }
        let entry = |commit: &Commit| Entry { key: commit.key.to_owned(), value: commit.value.to_owned() };
        let entries: Vec<_> = commits.iter().map(entry).collect();
        if let Err(found) = in_order_queue::check(queue, &creates, &entries) {
            violations.extend(found.0);
        }
    }
    violations
}

/// An append that makes its queue cannot notice that others have made and deleted the queue while it ran.
fn was_deleted_between(history: &History, queue: &str, earlier: &Commit, later: &Commit) -> bool {
    let append_of = |commit: &Commit| history.calls.iter().find(|call| call.request.value() == Some(commit.value));
    let (Some(first), Some(second)) = (append_of(earlier), append_of(later)) else { return false };
    let have_overlapped = first.index().is_none() || second.start <= first.end;
    let is_between = |delete: &Call| match delete.index() {
        Some(index) => (earlier.index..later.index).contains(&index),
        None => delete.is_in_doubt() && (second.index().is_none() || delete.start <= second.end),
    };
    let mut deletes = history.calls.iter().filter(|call| call.request == Request::Delete && call.key == queue);
    have_overlapped && deletes.any(is_between)
}

fn create(call: &Call, value: &str) -> Create {
    let outcome = match call.outcome {
        Outcome::Done { .. } => in_order_queue::Outcome::Acknowledged { key: call.nodes[0].key.clone() },
        Outcome::Failed { may_be_applied: true, .. } => in_order_queue::Outcome::Maybe,
        Outcome::Failed { .. } | Outcome::Refused => in_order_queue::Outcome::NotApplied,
    };
    Create { value: value.to_owned(), start: call.start, end: call.end, outcome }
}

/// Every entry that anybody has seen in this queue.
fn commits<'a>(history: &'a History, queue: &str) -> BTreeSet<Commit<'a>> {
    let prefix = format!("{queue}/");
    let entries = history.calls.iter().flat_map(Call::all_nodes).filter(|node| node.key.starts_with(&prefix));
    entries.map(|node| Commit { index: node.created_index, key: &node.key, value: &node.value }).collect()
}
