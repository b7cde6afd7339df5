//! One thread of load, and what all of them share.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use etcd_test_harness::capi::refusal_codes::{ETCD_API_AUTH_FAILED, ETCD_API_INVALID_AUTH_TOKEN};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Failure, KeyValue, Session};

use crate::etcd::Etcd;
use crate::machine::{self, Signal};
use crate::network::Host;
use crate::properties::calls::Calls;
use crate::properties::cost::Effort;
use crate::properties::holders::Holders;
use crate::properties::returns::OpenCalls;
use crate::properties::{Check, Judge};
use crate::schedule::{HEALED_AT, Kind, LOAD_ENDS_AT, Limits, Load, Schedule};
use crate::trace::{self, Level};
use crate::world::{self, World};

/// Longer than the longest TTL of a load and an election, and than four idle timeouts of a watcher.
pub const RECOVERY: Duration = Duration::from_secs(45);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const LONG_DEADLINE_MS: u64 = 20_000;
/// After so long without a fault, a read has had enough time.
const CALM: Duration = Duration::from_secs(15);

/// What the loads and faults of a run share.
pub struct Shared {
    pub schedule: Schedule,
    pub world: Rc<World>,
    pub judge: Rc<Judge>,
    pub calls: Calls,
    pub holders: Holders,
    pub open_calls: OpenCalls,
    pub effort: RefCell<Effort>,
    /// They stay open until the end, so that an entry that they have left in the queue shows.
    pub sessions: RefCell<Vec<Rc<Session>>>,
    pub active_faults: Cell<usize>,
    /// When the number of active faults last changed between 0 and 1.
    pub changed_at: Cell<Duration>,
    pub lulls: Cell<usize>,
    pub lull_ended: Signal,
    /// Set when the run has given up on the loads that are left.
    pub is_over: Cell<bool>,
}

impl Shared {
    pub fn new(schedule: Schedule, world: Rc<World>, judge: Rc<Judge>) -> Shared {
        let (calls, holders, open_calls, effort, sessions) = Default::default();
        let (active_faults, changed_at, lulls, lull_ended, is_over) = Default::default();
        Shared {
            schedule,
            world,
            judge,
            calls,
            holders,
            open_calls,
            effort,
            sessions,
            active_faults,
            changed_at,
            lulls,
            lull_ended,
            is_over,
        }
    }

    /// Whether nothing has been wrong for a long time.
    fn is_calm(&self) -> bool {
        self.active_faults.get() == 0 && machine::now() >= self.changed_at.get() + CALM
    }

    /// The time to recover. A slow link that never heals gets the time to carry the store twice to each load.
    pub fn patience(&self) -> Duration {
        let stored = self.world.etcd.store().history_bytes();
        let transfers = self.schedule.faults.iter().filter_map(|fault| match (fault.kind, fault.for_ms) {
            (Kind::SlowLink { client, bytes_per_second }, None) => {
                let loads = self.schedule.loads.iter().filter(|load| load.client == client).count();
                Some(Duration::from_secs(2 * stored * loads as u64 / bytes_per_second))
            }
            _ => None,
        });
        RECOVERY + transfers.sum::<Duration>()
    }
}

/// The context of one call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Limit {
    /// NULL, for a call to which that means the request timeout.
    Default,
    /// NULL, for a call to which that means no limit.
    Null,
    NoDeadline,
    Deadline(u64),
    CancelAfter(u64),
}

impl Limit {
    /// The same, for a call that may take any length of time.
    pub(super) fn for_waiting(self) -> Limit {
        if matches!(self, Limit::Default | Limit::NoDeadline) { Limit::Null } else { self }
    }

    /// A cancellation at the end of the load.
    pub(super) fn until_load_ends() -> Limit {
        Limit::CancelAfter(LOAD_ENDS_AT.saturating_sub(machine::now()).as_millis() as u64 + 1)
    }
}

pub struct Program {
    pub(super) shared: Rc<Shared>,
    pub(super) load: Load,
    pub(super) client: Rc<Client>,
    random: RefCell<fastrand::Rng>,
    names: Cell<u64>,
}

impl Program {
    pub fn new(shared: Rc<Shared>, load: Load, client: Rc<Client>) -> Program {
        let random = RefCell::new(fastrand::Rng::with_seed(shared.schedule.seed << 8 ^ load.seed).fork());
        Program { shared, load, client, random, names: Cell::new(0) }
    }

    pub(super) fn etcd(&self) -> &Etcd {
        &self.shared.world.etcd
    }

    pub(super) fn judge(&self) -> &Judge {
        &self.shared.judge
    }

    pub(super) fn host(&self) -> Host {
        Host::Client(self.load.client)
    }

    pub(super) fn is_running(&self) -> bool {
        machine::now() < LOAD_ENDS_AT
    }

    /// From 0 up to, but without, `limit`.
    pub(super) fn below(&self, limit: u64) -> u64 {
        self.random.borrow_mut().u64(..limit)
    }

    /// A name that no other write has.
    pub(super) fn new_name(&self) -> String {
        format!("name-{}-{}", self.load.seed, self.names.replace(self.names.get() + 1))
    }

    /// Sleeps about so long, but not past the end of the load. Returns whether the load goes on.
    pub(super) fn pause(&self, mean_ms: u64) -> bool {
        let pause = Duration::from_micros(1 + self.below(2000 * mean_ms));
        world::sleep(pause.min(LOAD_ENDS_AT.saturating_sub(machine::now())));
        self.is_running()
    }

    /// Like `pause`, and longer during a lull.
    pub(super) fn pause_writes(&self, mean_ms: u64) -> bool {
        self.pause(mean_ms);
        machine::block_on(self.shared.lull_ended.wait_until(|| self.shared.lulls.get() == 0));
        self.is_running()
    }

    pub(super) fn limit(&self, limits: Limits) -> Limit {
        match (limits, self.below(10)) {
            (Limits::Default, _) | (Limits::Mixed, 0..4) => Limit::Default,
            (Limits::Unlimited, _) | (Limits::Mixed, 4) => Limit::NoDeadline,
            (Limits::Mixed, 5) => Limit::Deadline(LONG_DEADLINE_MS),
            (Limits::Mixed, 6..8) => Limit::Deadline(1 << self.below(11)),
            (Limits::Mixed, _) => Limit::CancelAfter(self.below(3) << self.below(9)),
        }
    }

    /// Makes a call, and checks that it returns in time, and with no error that a fault cannot cause.
    pub(super) fn call<T>(
        &self,
        name: &'static str,
        limit: Limit,
        call: impl FnOnce(Option<&Context>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let (context, time) = match limit {
            Limit::Default => (None, Some(REQUEST_TIMEOUT)),
            Limit::Null => (None, None),
            Limit::NoDeadline => (Some(Rc::new(Context::new())), None),
            Limit::Deadline(ms) => {
                (Some(Rc::new(Context::with_timeout_ms(ms as i64))), Some(Duration::from_millis(ms)))
            }
            Limit::CancelAfter(ms) => (Some(cancelled_after(ms)), Some(Duration::from_millis(ms))),
        };
        let (shared, began) = (&self.shared, machine::now());
        let result = shared.open_calls.watch(self.judge(), &self.load, name, time, || call(context.as_deref()));
        let (host, ms) = (self.host(), (machine::now() - began).as_millis());
        self.judge().count("calls", 1);
        shared.effort.borrow_mut().calls += 1;
        match &result {
            Ok(_) => trace::write(Level::Detail, format_args!("{host}: {name} succeeds after {ms} ms")),
            Err(Failure { status, message, outcome, .. }) => {
                let is_impatient = time.is_some_and(|time| time < REQUEST_TIMEOUT) && *status < ETCD_ERR_CLUSTER;
                let level = if is_impatient || *status >= ETCD_ERR_API { Level::Detail } else { Level::Notice };
                let outcome = ["", " (maybe applied)", " (applied)"][*outcome as usize];
                trace::write(level, format_args!("{host}: {name} ({limit:?}) fails after {ms} ms{outcome}: {message}"));
            }
        }
        result.inspect_err(|failure| self.check_failure(name, failure))
    }

    /// Like `call`, for one that waits for nothing but its response.
    pub(super) fn read<T>(
        &self,
        name: &'static str,
        limit: Limit,
        call: impl FnOnce(Option<&Context>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        self.call(name, limit, call).inspect_err(|failure| {
            if self.shared.is_calm()
                && limit == Limit::Deadline(LONG_DEADLINE_MS)
                && failure.status == ETCD_ERR_DEADLINE_EXCEEDED
            {
                self.judge()
                    .report(Check::ReadTimesOut, format_args!("{name} of {}: {}", self.host(), failure.message));
            }
        })
    }

    pub(super) fn check_failure(&self, name: &str, failure: &Failure) {
        let has_wrong_password = || self.shared.schedule.has_fault(|kind| kind == Kind::NewPassword);
        let is_explained = match (failure.status, failure.api_code) {
            (_, ETCD_API_AUTH_FAILED | ETCD_API_INVALID_AUTH_TOKEN | ETCD_API_UNAUTHORIZED) => has_wrong_password(),
            (ETCD_ERR_CANCELED..=ETCD_ERR_MEMBERS | ETCD_ERR_CONDITION..=ETCD_ERR_LEASE_LOST, _) => true,
            _ => self.shared.is_over.get(),
        };
        if !is_explained {
            self.judge()
                .report(Check::UnexplainedError, format_args!("{name} of {}: {}", self.host(), failure.message));
        }
        self.shared.effort.borrow_mut().failed_calls += u64::from(failure.status < ETCD_ERR_CONDITION);
    }

    /// Records keys and values that the program has sent or received.
    pub(super) fn add_bytes<'a>(&self, kvs: impl IntoIterator<Item = &'a KeyValue>) {
        let bytes: usize = kvs.into_iter().map(|kv| kv.key.len() + kv.value.len() + size_of::<[i64; 4]>()).sum();
        self.shared.effort.borrow_mut().bytes += bytes as u64;
    }

    /// Whether the time to recover has passed since `since`.
    pub(super) fn has_run_out(&self, since: Duration) -> bool {
        let waited = machine::now().saturating_sub(since);
        self.shared.is_over.get() || (waited > RECOVERY && waited > self.shared.patience())
    }

    /// Reports a violation unless `attempt` succeeds within the time to recover. Its error says what is wrong.
    pub fn eventually(&self, check: Check, mut attempt: impl FnMut() -> Result<(), String>) {
        let since = machine::now().max(HEALED_AT);
        while !self.shared.is_over.get()
            && let Err(why) = attempt()
        {
            if self.has_run_out(since) {
                return self.report_late(check, &why);
            }
            world::sleep(Duration::from_millis(500));
        }
    }

    /// A load that was stuck in a call has been reported for that.
    pub(super) fn report_late(&self, check: Check, why: &str) {
        if !self.shared.is_over.get() {
            self.judge().report(check, format_args!("{}: {why}", self.host()));
        }
    }
}

fn cancelled_after(ms: u64) -> Rc<Context> {
    let context = Rc::new(Context::new());
    let (unless_freed, timer) = (Rc::downgrade(&context), machine::sleep(Duration::from_millis(ms)));
    machine::spawn(async move {
        timer.await;
        unless_freed.upgrade().inspect(|context| context.cancel());
    });
    context
}
