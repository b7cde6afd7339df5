//! Makes a schedule from a seed. Each seed has a few kinds of load and of fault, and none of the others: a fault
//! that is always there hides those that need its absence.

use std::ops::Range;

use fastrand::Rng;

use super::*;
use crate::etcd::{Rules, Version};
use crate::front::Front;

/// By then every client has met its cluster, except those of `Work::Newcomers`.
const FIRST_FAULT_MS: u64 = 2000;
const LATENCY_US: u64 = 300;
/// A client that reaches only a stray member for much longer cannot tell it from a new cluster, unless it knows the id.
const MAX_PARTITION_BESIDE_STRAY_MS: u64 = 500;
/// One of so many seeds has the clients share keys. That replaces the other loads, so that the seed costs no more.
const SHARING_SEEDS: u64 = 6;

struct Generator {
    random: Rng,
    setup: Setup,
    settings: Settings,
    clients: usize,
    /// The client that most faults are aimed at, so that they meet.
    victim: usize,
}

type Maker<T> = fn(&mut Generator) -> T;

const WORKS: &[Maker<Work>] = &[
    Generator::calls,
    |g| Work::Updates { pause_ms: g.pick(&[150, 400, 3000]), limits: g.limits() },
    |g| Work::Burst { calls: g.pick(&[20, 50, 100]) },
    Generator::crowd,
    Generator::crowd,
    |g| Work::TransactionCrowd { threads: g.pick(&[8, 12]), limits: g.limits() },
    |g| Work::UpdateCrowd { threads: g.pick(&[3, 6]), limits: g.limits() },
    |g| Work::MirrorCrowd { threads: g.pick(&[2, 5]), limits: g.limits() },
    |g| Work::Scan { page_len: g.pick(&[0, 0, 50]) },
    Generator::watcher,
    Generator::watcher,
    Generator::mirror,
    Generator::mirror,
    Generator::lock,
    Generator::lock,
    |_| Work::Observer,
    |g| Work::Registration { ttl_s: g.pick(&[3, 10, 30]), change_ms: g.pick(&[1000, 8000, 25_000]) },
    |_| Work::Leases,
    |_| Work::Newcomers,
    |_| Work::Admin,
    |g| Work::KeysCalls { pause_ms: g.pick(&[150, 400]), limits: g.limits() },
    |_| Work::KeysWatcher,
    |g| Work::KeysKeepAlive { ttl_s: g.pick(&[3, 10]) },
];

const KINDS: &[Maker<Kind>] = &[
    |g| Kind::Kill(g.who()),
    |g| Kind::Shutdown(g.who()),
    |g| Kind::Freeze(g.who()),
    |g| Kind::Isolate(g.who()),
    |g| Kind::Partition { member: g.who(), client: g.client() },
    Generator::one_way,
    |g| Kind::LeaderWakesCutOff { frozen_ms: g.random.u64(1000..14_000), client: g.client() },
    |g| Kind::Lag { member: g.who(), ms: g.pick(&[200, 1500, 5000, 12_000]) },
    |g| Kind::Overload(g.who()),
    |_| Kind::BusyHistory,
    |g| Kind::Compact { keeps_revisions: g.pick(&[0, 0, 1, 2, 20]) },
    |g| Kind::Restore { age_ms: g.pick(&[500, 3000, 15_000]), writes: g.pick(&[0, 10, 3000, 3000]) },
    |g| Kind::Rebuild { keeps_id: g.random.bool(), writes: g.pick(&[0, 10, 3000, 3000]) },
    |g| Kind::Stray(g.who()),
    |_| Kind::NewPassword,
    |_| Kind::ExpireTokens,
    |_| Kind::RevokeLease,
    |_| Kind::DeleteKey,
    Generator::latency,
    Generator::slow_link,
    |g| Kind::Cuts {
        host: g.host(),
        direction: g.direction(),
        every_bytes: 1 << g.random.u32(6..14) | g.random.usize(..64),
    },
    |g| Kind::Unplug(g.client()),
    |g| Kind::Reset(g.host()),
    |g| Kind::Silence { client: g.client(), direction: g.direction() },
    |g| Kind::Pause(g.client()),
    |g| Kind::Suspend(g.client()),
    |_| Kind::Lull,
    Generator::shared_link,
    Generator::slow_disk,
    |_| Kind::NameServer,
    |g| Kind::SetEndpoints { client: g.client(), member: g.who() },
];

/// Faults that a client has to live with.
const LASTING_KINDS: &[Maker<Kind>] = &[
    Generator::latency,
    Generator::slow_link,
    Generator::shared_link,
    |_| Kind::NameServer,
    |g| Kind::Kill(g.who()),
    |g| Kind::Freeze(g.who()),
    |g| Kind::Isolate(g.who()),
];

impl Schedule {
    pub fn from_seed(seed: u64) -> Schedule {
        let mut random = Rng::with_seed(seed).fork();
        let clients = random.usize(2..=4);
        let mut generator = Generator {
            victim: random.usize(..clients),
            random,
            setup: Setup::default(),
            settings: Settings::default(),
            clients,
        };
        generator.setup = generator.setup();
        let mut one_of = |count| generator.random.u8(..count) == 0;
        let settings = Settings {
            receipts: one_of(2),
            wait_for_ready: one_of(5),
            nearest: one_of(5),
            names_cluster: one_of(3),
            batch_writes: !one_of(4),
            balanced: one_of(3),
            batch_transactions: !one_of(3),
            combine_updates: !one_of(3),
        };
        generator.settings = settings;
        if seed.is_multiple_of(SHARING_SEEDS) {
            return generator.sharing_schedule(seed);
        }
        Schedule { seed, setup: generator.setup, settings, loads: generator.loads(), faults: generator.faults() }
    }

    /// One fault of each kind.
    pub fn kinds_of_fault() -> Vec<Kind> {
        let mut generator = Generator {
            random: Rng::with_seed(0),
            setup: Setup::default(),
            settings: Settings::default(),
            clients: 1,
            victim: 0,
        };
        KINDS.iter().map(|make| make(&mut generator)).collect()
    }
}

impl Kind {
    /// Whether the model can have both faults. It has one stray member at most, beside its first cluster.
    pub fn can_meet(self, other: Kind) -> bool {
        use Kind::*;
        !matches!(
            (self, other),
            (Stray(_), Stray(_) | Restore { .. } | Rebuild { .. }) | (Restore { .. } | Rebuild { .. }, Stray(_))
        )
    }

    /// Whether a client reaches the same members as without it.
    pub fn keeps_reach(self) -> bool {
        use Kind::*;
        matches!(self, Compact { .. } | BusyHistory | Reset(_) | Pause(_) | Lull | RevokeLease | DeleteKey | Stray(_))
    }
}

/// Leaves one short partition of the faults that would make a client take a stray member for its new cluster.
fn keep_cluster_in_reach(faults: &mut Vec<Fault>) {
    let mut has_partition = false;
    faults.retain_mut(|fault| match fault.kind {
        Kind::Partition { .. } | Kind::OneWay { .. } | Kind::Unplug(_) => {
            fault.for_ms = fault.for_ms.min(Some(MAX_PARTITION_BESIDE_STRAY_MS));
            !std::mem::replace(&mut has_partition, true)
        }
        kind => kind.keeps_reach(),
    });
}

impl Generator {
    fn pick<T: Copy>(&mut self, among: &[T]) -> T {
        among[self.random.usize(..among.len())]
    }

    fn rarely<T: Copy>(&mut self, among: &[T]) -> Option<T> {
        (self.random.u8(..8) == 0).then(|| self.pick(among))
    }

    fn pick_some<T: Copy>(&mut self, among: &[T], count: Range<usize>) -> Vec<T> {
        (0..self.random.usize(count)).map(|_| self.pick(among)).collect()
    }

    fn setup(&mut self) -> Setup {
        use {Front::*, Version::*};
        Setup {
            version: self.pick(&[V3_7_4, V3_7_4, V3_7_4, V3_4_23, V3_4_23, V3_5_5]),
            members: self.pick(&[1, 3, 3, 3, 3, 3]),
            front: self.pick(&[Nothing, Nothing, Nothing, Nothing, Name, Balancer, Proxy, RefusingProxy]),
            has_users: self.random.u8(..4) == 0,
            latency_us: LATENCY_US,
            rules: Rules {
                has_narrow_rights: self.random.bool(),
                max_streams: self.rarely(&[1, 2, 8]),
                max_age_ms: self.rarely(&[2000, 9000]),
            },
        }
    }

    fn loads(&mut self) -> Vec<Load> {
        let (makers, mut works) = (self.pick_some(WORKS, 3..7), vec![self.calls(), self.calls()]);
        for make in makers {
            works.extend((0..self.random.usize(1..=3)).map(|_| make(self)));
        }
        works.retain(|work| *work != Work::Admin || !self.setup.has_narrow_user());
        let reads_large = |work: &Work| match work {
            Work::Watcher(Watching { keys, .. }) | Work::Mirror { keys, .. } => *keys != Keys::Small,
            work => matches!(work, Work::Scan { .. }),
        };
        if works.iter().any(reads_large) {
            let (keys, bytes) = match self.random.u8(..16) {
                // More than one response, and a watcher's queue, may hold.
                0 => (100, 100_000),
                _ => self.pick(&[(100, 200), (1200, 200), (400, 5000), (30, 100_000)]),
            };
            works.push(Work::Fill { at_ms: self.random.u64(..40_000), keys, bytes });
        }
        (1..).zip(works).map(|(seed, work)| Load { client: self.host_of_load(), seed, work }).collect()
    }

    fn sharing_schedule(&mut self, seed: u64) -> Schedule {
        self.setup.has_users = self.random.bool();
        let mut faults = self.faults();
        // A rush meets either a fault, or the healthy cluster of the first seconds.
        let fault_ms = self.random.choice(&faults).map_or(0, |fault| fault.at_ms - FIRST_FAULT_MS);
        let at_ms = self.pick(&[0, fault_ms]);
        let near = self.random.usize(..self.clients);
        for client in (0..self.clients).filter(|client| *client != near) {
            let is_delayed = |fault: &Fault| matches!(fault.kind, Kind::Latency { client: slow, .. } if slow == client);
            if !faults.iter().any(is_delayed) {
                let kind = Kind::Latency { client, round_trip_ms: self.pick(&[10, 30, 60, 100]) };
                faults.insert(0, Fault { at_ms: 0, for_ms: None, kind });
            }
        }
        Schedule { seed, setup: self.setup, settings: self.settings, loads: self.sharing_loads(near, at_ms), faults }
    }

    fn sharing_loads(&mut self, near: usize, at_ms: u64) -> Vec<Load> {
        let role = self.pick(&[Role::Appender, Role::Refresher, Role::Setter]);
        let lasting_role = self.pick(&[Role::Mixed, Role::Mixed, Role::Registrar]);
        let tenant = self.host_of_load();
        let mut loads = Vec::new();
        let mut add = |client, work| loads.push(Load { client, seed: loads.len() as u64 + 1, work });
        for client in 0..self.clients {
            let pause_ms = self.pick(&[300, 800]);
            add(client, Work::SharedKeys { role: lasting_role, pause_ms, is_tenant: client == tenant });
            add(client, Work::SharedKeysRush { role, at_ms, pause_ms: if client == near { 25 } else { 100 } });
        }
        add(self.host_of_load(), Work::SharedKeysRush { role: Role::Reader, at_ms, pause_ms: 200 });
        add(self.host_of_load(), Work::SharedKeysWatcher { is_tenant: self.random.bool() });
        loads
    }

    fn calls(&mut self) -> Work {
        let (pause_ms, large_bytes) = (self.pick(&[60, 150, 300, 3000]), self.pick(&[0, 0, 0, 3000, 80_000]));
        Work::Calls { pause_ms, large_bytes, limits: self.limits() }
    }

    fn crowd(&mut self) -> Work {
        Work::Crowd { threads: self.pick(&[8, 12]), limits: self.limits() }
    }

    fn watcher(&mut self) -> Work {
        let start = self.pick(&[Start::Now, Start::FirstRevision, Start::State]);
        let events = [Events::All, Events::All, Events::WithPrevious, Events::Puts, Events::Deletes];
        Work::Watcher(Watching {
            keys: self.keys(),
            start,
            // A state is of no use without all changes.
            events: self.pick(if start == Start::State { &events[..3] } else { &events }),
            reader: self.pick(&[Reader::Blocking, Reader::Blocking, Reader::Future, Reader::Stream, Reader::Slow]),
            resumes_ms: self.pick(&[None, None, Some(3000), Some(12_000)]),
        })
    }

    fn mirror(&mut self) -> Work {
        Work::Mirror { keys: self.keys(), renews_ms: self.pick(&[None, None, Some(4000)]) }
    }

    fn lock(&mut self) -> Work {
        let (ttl_s, hold_ms) = (self.pick(&[3, 8, 16]), self.pick(&[300, 3000, 30_000]));
        Work::Lock { ttl_s, hold_ms, reads_percent: self.pick(&[0, 0, 50, 50, 100]), limits: self.limits() }
    }

    fn limits(&mut self) -> Limits {
        self.pick(&[Limits::Default, Limits::Default, Limits::Mixed, Limits::Mixed, Limits::Unlimited])
    }

    fn keys(&mut self) -> Keys {
        let widest = if self.setup.has_narrow_user() { Keys::Large } else { Keys::All };
        self.pick(&[Keys::Small, Keys::Small, Keys::Small, Keys::Large, widest])
    }

    /// Faults come in storms, so that they overlap.
    fn faults(&mut self) -> Vec<Fault> {
        let (makers, mut faults) = (self.pick_some(KINDS, 2..6), Vec::<Fault>::new());
        for _ in 0..self.random.usize(1..=3) {
            let storm_ms = self.random.u64(FIRST_FAULT_MS..36_000);
            for make in self.pick_some(&makers, 2..6) {
                let spread_ms = self.pick(&[300, 3000, 8000]);
                let at_ms = (storm_ms + self.random.u64(..spread_ms)) / 10 * 10;
                let longest_ms = self.pick(&[1000, 6000, 25_000, 25_000]);
                let kind = make(self);
                let for_ms = match kind {
                    Kind::LeaderWakesCutOff { frozen_ms, .. } => frozen_ms + self.random.u64(..15_000),
                    _ => self.random.u64(longest_ms / 10..=longest_ms),
                };
                let for_ms = Some(for_ms.min(HEALED_AT.as_millis() as u64 - at_ms) / 10 * 10);
                self.add(&mut faults, Fault { at_ms, for_ms, kind });
            }
        }
        if self.random.u8(..3) == 0 {
            let (at_ms, kind) = (self.random.u64(FIRST_FAULT_MS..30_000) / 10 * 10, self.pick(LASTING_KINDS)(self));
            self.add(&mut faults, Fault { at_ms, for_ms: None, kind });
        }
        if !self.settings.names_cluster && faults.iter().any(|fault| matches!(fault.kind, Kind::Stray(_))) {
            keep_cluster_in_reach(&mut faults);
        }
        faults.sort_by_key(|fault| fault.at_ms);
        faults
    }

    fn add(&self, faults: &mut Vec<Fault>, mut fault: Fault) {
        use Kind::*;
        let Setup { members, front, has_users, .. } = self.setup;
        let is_possible = match (fault.kind, fault.for_ms) {
            (NewPassword | ExpireTokens, _) => has_users,
            (NameServer, _) => front == Front::Name,
            (Rebuild { keeps_id, .. }, _) => keeps_id || !self.settings.names_cluster,
            (Stray(_) | SetEndpoints { .. }, _) => members > 1 && front == Front::Nothing,
            (Kill(_), None) => members > 1,
            // A proxy without health checks keeps sending requests to such a member.
            (Freeze(_) | Isolate(_), None) => members > 1 && !front.is_proxy(),
            _ => true,
        };
        if matches!(fault.kind, Compact { .. } | ExpireTokens | RevokeLease | DeleteKey | Reset(_) | Silence { .. }) {
            fault.for_ms = Some(0);
        }
        if is_possible && faults.iter().all(|other| other.kind.can_meet(fault.kind)) {
            faults.push(fault);
        }
    }

    fn latency(&mut self) -> Kind {
        Kind::Latency { client: self.client(), round_trip_ms: self.pick(&[20, 100, 200, 400]) }
    }

    fn slow_link(&mut self) -> Kind {
        Kind::SlowLink { client: self.client(), bytes_per_second: self.pick(&[100_000, 200_000, 500_000, 2_000_000]) }
    }

    fn shared_link(&mut self) -> Kind {
        Kind::SharedLink { client: self.client(), bytes_per_second: self.pick(&[300_000, 2_000_000]) }
    }

    fn slow_disk(&mut self) -> Kind {
        Kind::SlowDisk { ms: self.pick(&[100, 300, 2500]) }
    }

    fn one_way(&mut self) -> Kind {
        let from = self.host();
        let server = if self.random.bool() { self.member() } else { self.server() };
        if self.random.bool() { Kind::OneWay { from, to: server } } else { Kind::OneWay { from: server, to: from } }
    }

    fn client(&mut self) -> usize {
        if self.random.u8(..4) == 0 { self.random.usize(..self.clients) } else { self.victim }
    }

    /// The victim has most to lose.
    fn host_of_load(&mut self) -> usize {
        if self.random.u8(..3) == 0 { self.victim } else { self.random.usize(..self.clients) }
    }

    fn who(&mut self) -> Who {
        if self.random.u8(..3) == 0 { Who::Leader } else { Who::Member(self.random.usize(..self.setup.members)) }
    }

    fn member(&mut self) -> Host {
        Host::Member(self.random.usize(..self.setup.members))
    }

    /// What a client connects to.
    fn server(&mut self) -> Host {
        if matches!(self.setup.front, Front::Nothing | Front::Name) { self.member() } else { Host::Front }
    }

    fn host(&mut self) -> Host {
        if self.random.u8(..3) == 0 { self.member() } else { Host::Client(self.client()) }
    }

    fn direction(&mut self) -> Direction {
        self.pick(&[Direction::Requests, Direction::Responses, Direction::Both])
    }
}
