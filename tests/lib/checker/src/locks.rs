//! Checks a contest for one lock: the times at which processes held it, and the history of the store.
//!
//! A *token* is the create revision of an entry in the lock's queue. All times are of one clock. Readers may hold the lock
//! together, and a writer overlaps nobody.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

/// From one successful acquire to the release or loss.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Tenure {
    pub process: usize,
    pub token: i64,
    pub is_reader: bool,
    /// Read after the acquire returned.
    pub acquired: Duration,
    /// The last time that was read before the lock's status said "held".
    pub last_held: Option<Duration>,
    /// Read after the status said "lost".
    pub lost: Option<Duration>,
}

/// A holder that still counted on the lock when a later one had acquired it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Overlap {
    pub former: Tenure,
    pub next: Tenure,
    pub length: Duration,
}

/// Orders holders by token, because a stopped process can note its acquire after its successors have.
pub fn overlaps(tenures: &[Tenure]) -> Vec<Overlap> {
    let mut by_token: Vec<_> = tenures.iter().collect();
    by_token.sort_by_key(|tenure| (tenure.token, tenure.acquired));
    let (mut earliest_successor, mut earliest_writer): (Option<&Tenure>, Option<&Tenure>) = (None, None);
    let mut found = Vec::new();
    for former in by_token.into_iter().rev() {
        if let (Some(next), Some(held)) =
            (if former.is_reader { earliest_writer } else { earliest_successor }, former.last_held)
            && held > next.acquired
        {
            found.push(Overlap { former: former.clone(), next: next.clone(), length: held - next.acquired });
        }
        let is_earlier = |next: &&Tenure| next.acquired < former.acquired;
        earliest_successor = earliest_successor.filter(is_earlier).or(Some(former));
        if !former.is_reader {
            earliest_writer = earliest_writer.filter(is_earlier).or(Some(former));
        }
    }
    found
}

/// A change of the store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    Enqueued { key: Vec<u8>, token: i64 },
    Dequeued { key: Vec<u8> },
    Written { token: i64 },
}

pub fn is_key_of_reader(key: &[u8]) -> bool {
    key.rsplit(|byte| *byte == b'/').next().is_some_and(|last| last.starts_with(b"shared-"))
}

/// Replays the queue, and returns the token of each write whose author was not in it, or was behind an entry that it has to
/// wait for.
pub fn stale_writes(history: &[Change]) -> Vec<i64> {
    let mut queue = BTreeMap::new();
    let mut stale = Vec::new();
    for change in history {
        match change {
            Change::Enqueued { key, token } => drop(queue.insert(key, *token)),
            Change::Dequeued { key } => drop(queue.remove(key)),
            Change::Written { token } => {
                let is_first = |(own, _): (&&Vec<u8>, _)| {
                    queue.iter().all(|(key, other)| other >= token || (is_key_of_reader(own) && is_key_of_reader(key)))
                };
                if !queue.iter().find(|(_, own)| *own == token).is_some_and(is_first) {
                    stale.push(*token);
                }
            }
        }
    }
    stale
}
