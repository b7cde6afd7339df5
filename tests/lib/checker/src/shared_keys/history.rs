//! What the clients were told, and how their cluster was meanwhile. Times are in nanoseconds, and TTLs in seconds.

use std::fmt;
use std::ops::Range;

use crate::watch_events::Watched;

pub const SECOND: u64 = 1_000_000_000;

#[derive(Debug, Clone, Default)]
pub struct History {
    pub calls: Vec<Call>,
    /// The new values that each watcher got. All its events are also among the calls.
    pub watchers: Vec<Watched>,
    /// Oldest first, about ten a second.
    pub pulses: Vec<Pulse>,
    /// The leases without a key after the last call, while the clients are still open.
    pub empty_leases: usize,
}

/// At some moment of this time the leader of this term or a later one could commit, and by its end it had applied that.
#[derive(Debug, Clone)]
pub struct Pulse {
    pub during: Range<u64>,
    pub term: u64,
}

#[derive(Debug, Clone)]
pub struct Call {
    pub client: usize,
    pub key: String,
    pub request: Request,
    pub start: u64,
    pub end: u64,
    /// Whether no fault was there, or could still be felt, while it ran.
    pub was_calm: bool,
    pub outcome: Outcome,
    /// The files that were read or written.
    pub nodes: Vec<Node>,
    pub previous: Option<Node>,
    /// At this index, there was no file at or below the key but those of `nodes` that had been written by then.
    pub listed_at: Option<u64>,
}

/// No two calls write the same value. Conditions are left out, since `linearizability` judges them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Request {
    Get {
        quorum: bool,
    },
    Set {
        value: String,
        ttl: Option<u64>,
    },
    Refresh {
        ttl: u64,
    },
    Append {
        value: String,
        ttl: Option<u64>,
    },
    /// It makes, updates or refreshes a directory.
    Directory {
        ttl: Option<u64>,
    },
    /// It removes the key with everything below it.
    Delete,
    /// It starts with its watcher, because an event can wait for its reader.
    Event,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    Done {
        index: u64,
    },
    /// The key is missing, or a condition does not hold.
    Refused,
    Failed {
        may_be_applied: bool,
        message: String,
    },
}

#[derive(Debug, Clone)]
pub struct Node {
    pub key: String,
    pub value: String,
    pub created_index: u64,
    pub modified_index: u64,
    pub ttl: Option<i64>,
    pub ttl_is_guessed: bool,
}

impl Request {
    pub fn ttl(&self) -> Option<u64> {
        match *self {
            Request::Set { ttl, .. } | Request::Append { ttl, .. } | Request::Directory { ttl } => ttl,
            Request::Refresh { ttl } => Some(ttl),
            Request::Get { .. } | Request::Delete | Request::Event => None,
        }
    }

    pub fn is_write(&self) -> bool {
        !matches!(self, Request::Get { .. } | Request::Event)
    }

    pub(super) fn value(&self) -> Option<&str> {
        match self {
            Request::Set { value, .. } | Request::Append { value, .. } => Some(value),
            _ => None,
        }
    }
}

impl Call {
    pub(super) fn index(&self) -> Option<u64> {
        match self.outcome {
            Outcome::Done { index } => Some(index),
            Outcome::Refused | Outcome::Failed { .. } => None,
        }
    }

    /// Whether it may take effect without anybody being told.
    pub(super) fn is_in_doubt(&self) -> bool {
        matches!(self.outcome, Outcome::Failed { may_be_applied: true, .. })
    }

    pub(super) fn may_have_written(&self) -> bool {
        self.request.is_write() && (self.index().is_some() || self.is_in_doubt())
    }

    /// Whether this write can have made its key go by that time.
    pub(super) fn can_remove_by(&self, time: u64) -> bool {
        match self.request {
            Request::Delete => self.start <= time,
            _ => self.request.ttl().is_some_and(|ttl| self.start + ttl * SECOND <= time),
        }
    }

    pub(super) fn all_nodes(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter().chain(&self.previous)
    }
}

impl fmt::Display for Call {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Call { client, key, request, outcome, .. } = self;
        let start = self.start as f64 / SECOND as f64;
        let end = self.end as f64 / SECOND as f64;
        write!(out, "client {client}, {start:.3}..{end:.3} s: {request:?} of {key}: {outcome:?}")
    }
}
