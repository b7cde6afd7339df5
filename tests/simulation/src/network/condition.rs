//! What can be wrong with a link, for as long as a fault lasts.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Host, LIFTED, NETWORK, Network};
use crate::machine::Signal;

/// Seen from the host that opened the connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    Requests,
    Responses,
    Both,
}

impl Direction {
    pub(super) fn includes(self, is_request: bool) -> bool {
        self == Direction::Both || (self == Direction::Requests) == is_request
    }
}

#[derive(Debug, Clone)]
pub enum Condition {
    /// No packet passes between these hosts and all others. TCP delivers what was sent afterwards.
    Partition(Vec<Host>),
    /// No packet passes in this one direction. Without acknowledgements, a connection soon stalls in the other one too.
    OneWay { from: Host, to: Host },
    /// Added to each packet of this host, in both directions.
    Delay { host: Host, each_way: Duration },
    /// For each connection of this host, and each direction.
    Rate { host: Host, bytes_per_second: u64 },
    /// For all connections of this host together. Each direction has a queue, which is empty at `free_at`.
    SharedRate { host: Host, bytes_per_second: u64, free_at: [Duration; 2] },
    /// No name can be resolved.
    NoNameServer,
    /// Whichever connection of this host carries the last of so many bytes is reset after it.
    Cuts { host: Host, direction: Direction, every_bytes: usize, passed: usize },
}

/// A condition that holds until it is lifted.
#[must_use]
pub struct Imposed(usize);

impl Condition {
    pub fn impose(self) -> Imposed {
        NETWORK.with_borrow_mut(|network| {
            network.conditions.push(Some(self));
            Imposed(network.conditions.len() - 1)
        })
    }
}

impl Imposed {
    pub fn lift(self) {
        NETWORK.with_borrow_mut(|network| {
            network.conditions[self.0] = None;
            network.resume_connections();
        });
        LIFTED.with(Signal::notify);
    }
}

impl Network {
    pub(super) fn is_open(&self, from: Host, to: Host) -> bool {
        !self.conditions.iter().flatten().any(|condition| match condition {
            Condition::Partition(side) => side.contains(&from) != side.contains(&to),
            Condition::OneWay { from: sender, to: receiver } => (*sender, *receiver) == (from, to),
            _ => false,
        })
    }

    /// How long the next packet takes.
    pub(super) fn delay(&mut self, from: Host, to: Host) -> Duration {
        let added = self.conditions.iter().flatten().filter_map(|condition| match *condition {
            Condition::Delay { host, each_way } if host == from || host == to => Some(each_way),
            _ => None,
        });
        added.sum::<Duration>() + self.latency * self.random.u32(50..=150) / 100
    }

    /// In bytes a second. None on a link without a limit.
    pub(super) fn rate(&self, ends: [Host; 2]) -> Option<u64> {
        let rates = self.conditions.iter().flatten().filter_map(|condition| match *condition {
            Condition::Rate { host, bytes_per_second } | Condition::SharedRate { host, bytes_per_second, .. }
                if ends.contains(&host) =>
            {
                Some(bytes_per_second)
            }
            _ => None,
        });
        rates.min()
    }

    /// When the queue is empty that one end of a connection shares with other connections, if it does.
    pub(super) fn shared_queue(&mut self, ends: [Host; 2], end: usize) -> Option<&mut Duration> {
        self.conditions.iter_mut().flatten().find_map(|condition| match condition {
            Condition::SharedRate { host, free_at, .. } if ends.contains(host) => Some(&mut free_at[end]),
            _ => None,
        })
    }

    pub(super) fn has_name_server(&self) -> bool {
        !self.conditions.iter().flatten().any(|condition| matches!(condition, Condition::NoNameServer))
    }

    /// Counts bytes that are sent. Returns after how many of them the connection is cut, if it is.
    pub(super) fn find_cut(&mut self, ends: [Host; 2], is_request: bool, length: usize) -> Option<usize> {
        self.conditions.iter_mut().flatten().find_map(|condition| match condition {
            Condition::Cuts { host, direction, every_bytes, passed }
                if ends.contains(host) && direction.includes(is_request) =>
            {
                let left = *every_bytes - *passed;
                *passed = if length < left { *passed + length } else { 0 };
                (left <= length).then_some(left)
            }
            _ => None,
        })
    }
}
