//! All that decides a run: the cluster, the load and the faults. `generate.rs` makes one from a seed, and its text is
//! what `schedules/` keeps.

mod extremes;
mod generate;

use std::fmt::{self, Debug};
use std::str::FromStr;
use std::time::Duration;

use etcd_test_load::shared_keys::Role;
use ron::extensions::Extensions;
use serde::{Deserialize, Serialize};

use crate::network::{Direction, Host};
use crate::world::Setup;

/// By this time every fault that ends at all has ended.
pub const HEALED_AT: Duration = Duration::from_secs(45);
/// Then the load ends, and the run goes on until everything has recovered.
pub const LOAD_ENDS_AT: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schedule {
    /// Of the network, the members and the library.
    pub seed: u64,
    pub setup: Setup,
    #[serde(default)]
    pub settings: Settings,
    pub loads: Vec<Load>,
    pub faults: Vec<Fault>,
}

/// What the clients have switched on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    pub receipts: bool,
    pub wait_for_ready: bool,
    pub nearest: bool,
    /// Whether they are told the id of their cluster.
    #[serde(default)]
    pub names_cluster: bool,
    #[serde(default)]
    pub batch_writes: bool,
    /// It replaces `nearest`.
    #[serde(default)]
    pub balanced: bool,
    #[serde(default)]
    pub batch_transactions: bool,
    #[serde(default)]
    pub combine_updates: bool,
}

impl Settings {
    /// One client stays without, so that both kinds of write meet.
    pub fn has_receipts(self, client: usize) -> bool {
        self.receipts && client != 2
    }
}

/// One thread of a program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Load {
    pub client: usize,
    /// Differs from that of every other load, and so also names its keys and values.
    pub seed: u64,
    pub work: Work,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Work {
    /// Gets, puts, deletes and transactions on the small keys. Every twentieth value has `large_bytes`, if any.
    Calls {
        pause_ms: u64,
        large_bytes: usize,
        limits: Limits,
    },
    /// Raises counters that all such loads share.
    Updates {
        pause_ms: u64,
        limits: Limits,
    },
    /// Many asynchronous gets at once, every few seconds.
    Burst {
        calls: usize,
    },
    /// Threads that get, put and delete single keys at the same moments, so that their calls share requests.
    Crowd {
        threads: u64,
        limits: Limits,
    },
    /// Like `Crowd`, with conditional writes and small transactions.
    TransactionCrowd {
        threads: u64,
        limits: Limits,
    },
    /// Like `Crowd`, with updates and reads of one counter.
    UpdateCrowd {
        threads: u64,
        limits: Limits,
    },
    /// Like `Crowd`, with current reads of one mirror of the small keys.
    MirrorCrowd {
        threads: u64,
        limits: Limits,
    },
    /// Writes the large keys, past the network.
    Fill {
        at_ms: u64,
        keys: usize,
        bytes: usize,
    },
    Scan {
        page_len: usize,
    },
    Watcher(Watching),
    /// With `renews_ms`, a new mirror replaces it after so long.
    Mirror {
        keys: Keys,
        renews_ms: Option<u64>,
    },
    Lock {
        ttl_s: i64,
        hold_ms: u64,
        /// The share of its turns in which it is a reader.
        #[serde(default)]
        reads_percent: u64,
        limits: Limits,
    },
    /// Follows who holds the lock.
    Observer,
    Registration {
        ttl_s: i64,
        change_ms: u64,
    },
    Leases,
    /// Makes a new client again and again, which writes and tries the lock.
    Newcomers,
    /// Members, users, roles and maintenance.
    Admin,
    /// The keys API: conditions, keys in order, and TTLs.
    KeysCalls {
        pause_ms: u64,
        limits: Limits,
    },
    KeysWatcher,
    KeysKeepAlive {
        ttl_s: i64,
    },
    /// The keys API on keys with TTLs, trees and queues that all such loads share. In a cluster with users, a tenant
    /// has rights on their directory alone.
    SharedKeys {
        #[serde(default)]
        role: Role,
        pause_ms: u64,
        is_tenant: bool,
    },
    /// Keeps one of those keys or queues busy for a few seconds.
    SharedKeysRush {
        role: Role,
        at_ms: u64,
        pause_ms: u64,
    },
    SharedKeysWatcher {
        is_tenant: bool,
    },
}

/// The contexts of a load's calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Limits {
    /// None, so that the request timeout applies.
    Default,
    /// Also short and long deadlines, cancellations, and no deadline.
    Mixed,
    /// No deadline.
    Unlimited,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Keys {
    Small,
    Large,
    All,
}

impl Keys {
    pub const fn prefix(self) -> &'static str {
        match self {
            Keys::Small => "small/",
            Keys::Large => "large/",
            Keys::All => "",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watching {
    pub keys: Keys,
    pub start: Start,
    pub events: Events,
    pub reader: Reader,
    /// After so long the program drops the watcher, and resumes from the revision that it has saved.
    pub resumes_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Start {
    Now,
    FirstRevision,
    State,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Events {
    All,
    WithPrevious,
    Puts,
    Deletes,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reader {
    Blocking,
    /// Awaits a call with a timeout for each batch.
    Future,
    /// Polls the watcher as a stream, whose call goes on while the program looks away.
    Stream,
    /// Blocking, with long pauses.
    Slow,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    pub at_ms: u64,
    /// None: it never heals. That is only for faults under which a cluster can still serve every client.
    pub for_ms: Option<u64>,
    pub kind: Kind,
}

/// A member, by its role when the fault begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Who {
    Leader,
    Member(usize),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    Kill(Who),
    /// SIGTERM: it hands the leadership over and sends GOAWAY first.
    Shutdown(Who),
    /// SIGSTOP.
    Freeze(Who),
    /// From the other members. Clients still reach it.
    Isolate(Who),
    /// These two reach each other and nobody else.
    Partition {
        member: Who,
        client: usize,
    },
    OneWay {
        from: Host,
        to: Host,
    },
    /// The leader is isolated, and frozen at first. The client reaches no other member, unless it goes through a front.
    LeaderWakesCutOff {
        frozen_ms: u64,
        client: usize,
    },
    /// It applies each entry this late, but keeps its leader.
    Lag {
        member: Who,
        ms: u64,
    },
    /// It refuses writes with "too many requests".
    Overload(Who),
    /// Other clients keep the members busy with the history of their watches.
    BusyHistory,
    Compact {
        keeps_revisions: i64,
    },
    /// All members stop, and start from an older copy. Other keys are written before a client returns.
    Restore {
        age_ms: u64,
        writes: usize,
    },
    /// Like `Restore`, with an empty store.
    Rebuild {
        keeps_id: bool,
        writes: usize,
    },
    /// It loses its data, and returns as a cluster of its own.
    Stray(Who),
    /// The clients' password is wrong until the fault ends.
    NewPassword,
    ExpireTokens,
    RevokeLease,
    /// An entry of the lock, or the key of a registration.
    DeleteKey,
    Latency {
        client: usize,
        round_trip_ms: u64,
    },
    SlowLink {
        client: usize,
        bytes_per_second: u64,
    },
    /// Like `SlowLink`, but all connections of the client share the rate.
    SharedLink {
        client: usize,
        bytes_per_second: u64,
    },
    /// All members apply each entry this late.
    SlowDisk {
        ms: u64,
    },
    /// No name can be resolved.
    NameServer,
    /// The program sets this member as its only endpoint, and later all members again.
    SetEndpoints {
        client: usize,
        member: Who,
    },
    Cuts {
        host: Host,
        direction: Direction,
        every_bytes: usize,
    },
    /// The client reaches nobody.
    Unplug(usize),
    /// Its open connections break.
    Reset(Host),
    /// Its open connections lose what is sent, for good, though something on the way acknowledges it. New ones work.
    Silence {
        client: usize,
        direction: Direction,
    },
    /// SIGSTOP for a client.
    Pause(usize),
    /// The client's machine sleeps.
    Suspend(usize),
    /// No load writes, so that the store's revision stands still.
    Lull,
}

/// The name of a variant, without its fields.
fn variant(value: &impl Debug) -> String {
    format!("{value:?}").chars().take_while(char::is_ascii_alphabetic).collect()
}

impl Fault {
    /// Whether it is there at some time from `from` to `to`.
    pub fn meets(&self, from: Duration, to: Duration) -> bool {
        Duration::from_millis(self.at_ms) <= to
            && self.for_ms.is_none_or(|for_ms| Duration::from_millis(self.at_ms + for_ms) >= from)
    }
}

impl Kind {
    pub fn name(&self) -> String {
        variant(self)
    }
}

impl Work {
    pub fn shares_keys(self) -> bool {
        matches!(self, Work::SharedKeys { .. } | Work::SharedKeysRush { .. } | Work::SharedKeysWatcher { .. })
    }

    pub fn name(&self) -> String {
        variant(self)
    }
}

impl Schedule {
    pub fn has_fault(&self, is_wanted: impl Fn(Kind) -> bool) -> bool {
        self.faults.iter().any(|fault| is_wanted(fault.kind))
    }

    /// The clients that have a load, in their order.
    pub fn clients(&self) -> Vec<usize> {
        let mut clients: Vec<_> = self.loads.iter().map(|load| load.client).collect();
        clients.sort_unstable();
        clients.dedup();
        clients
    }
}

fn format() -> ron::Options {
    ron::Options::default().with_default_extension(Extensions::IMPLICIT_SOME | Extensions::UNWRAP_VARIANT_NEWTYPES)
}

/// One line for each load and fault.
impl fmt::Display for Schedule {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fn line(value: &impl Serialize) -> String {
            format().to_string_pretty(value, ron::ser::PrettyConfig::new().depth_limit(0)).expect("plain data")
        }
        writeln!(out, "(\n    seed: {},\n    setup: {},", self.seed, line(&self.setup))?;
        writeln!(out, "    settings: {},\n    loads: [", line(&self.settings))?;
        self.loads.iter().try_for_each(|load| writeln!(out, "        {},", line(load)))?;
        writeln!(out, "    ],\n    faults: [")?;
        self.faults.iter().try_for_each(|fault| writeln!(out, "        {},", line(fault)))?;
        writeln!(out, "    ],\n)")
    }
}

impl FromStr for Schedule {
    type Err = ron::error::SpannedError;

    fn from_str(text: &str) -> Result<Schedule, Self::Err> {
        format().from_str(text)
    }
}
