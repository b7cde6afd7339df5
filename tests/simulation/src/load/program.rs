//! One thread of load: its random choices, its pauses, and the checks that all its calls get.

use std::cell::{Cell, RefCell};
use std::fmt::Display;
use std::rc::Rc;
use std::time::Duration;

use etcd_client::kv::KeyValue;
use etcd_client::{ApiCode, Call, Client, Context, Error, ErrorKind, Outcome, Output, Result};
use etcd_test_load::within;

use super::shared::Shared;
use crate::etcd::Etcd;
use crate::front::Front;
use crate::network::Host;
use crate::properties::trouble::{Calm, Trouble};
use crate::properties::{Check, Exception, Judge, receipts};
use crate::schedule::{HEALED_AT, Kind, LOAD_ENDS_AT, Limits, Load};
use crate::trace::{self, Level};
use crate::{machine, world};

/// While all is calm, a change reaches a call that waits for it within this time, on any link of a schedule.
pub(super) const NOTICE_TIME: Duration = Duration::from_millis(1900);
pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// What the header allows a call for noticing its cancellation.
const CANCELLATION: Duration = Duration::from_millis(20);
pub(super) const LONG_DEADLINE_MS: u64 = 20_000;

/// Background work shares a refused login for 5 s, and a watcher or registration keeps its error for a pause of up to 10 s.
const REFUSAL_LASTS: Duration = Duration::from_secs(15);
/// These ask one member, or each, and so depend on more than a quorum.
const CALLS_TO_MEMBERS: [&str; 7] = ["status", "defragment", "snapshot", "move leader", "hash", "health", "sync"];
/// The writes that the library can repeat without a receipt.
const LOCK_CALLS: [&str; 7] = ["acquire", "lock", "try", "try_lock", "release", "set_value", "close"];

/// The context of one call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Limit {
    /// None, for a call to which that means the request timeout.
    Default,
    /// None, for a call to which that means no limit.
    NoContext,
    NoDeadline,
    Deadline(u64),
    CancelAfter(u64),
}

impl Limit {
    fn time(self) -> Option<Duration> {
        match self {
            Limit::Default => Some(REQUEST_TIMEOUT),
            Limit::NoContext | Limit::NoDeadline => None,
            Limit::Deadline(ms) | Limit::CancelAfter(ms) => Some(Duration::from_millis(ms)),
        }
    }

    /// The same, for a call that may take any length of time.
    pub(super) fn for_waiting(self) -> Limit {
        if matches!(self, Limit::Default | Limit::NoDeadline) { Limit::NoContext } else { self }
    }

    /// A cancellation at the end of the load.
    pub(super) fn until_load_ends() -> Limit {
        Limit::CancelAfter(LOAD_ENDS_AT.saturating_sub(machine::now()).as_millis() as u64 + 1)
    }
}

pub struct Program {
    pub(super) shared: Rc<Shared>,
    pub(super) load: Load,
    pub(super) client: Client,
    random: RefCell<fastrand::Rng>,
    names: Cell<u64>,
    /// When the function of an update last ran, which its commit follows.
    pub(super) last_run_at: Cell<Duration>,
}

impl Program {
    pub fn new(shared: Rc<Shared>, load: Load, client: Client) -> Program {
        let random = RefCell::new(fastrand::Rng::with_seed(shared.schedule.seed << 8 ^ load.seed).fork());
        Program { shared, load, client, random, names: Cell::new(0), last_run_at: Cell::default() }
    }

    pub(super) fn etcd(&self) -> &Etcd {
        &self.shared.world.etcd
    }

    pub(super) fn judge(&self) -> &Judge {
        &self.shared.judge
    }

    pub(super) fn trouble(&self) -> &Trouble {
        &self.shared.trouble
    }

    /// Like `Trouble::calm`, but it is never calm for a client under two lasting extreme conditions.
    pub(super) fn calm(&self) -> Option<Calm> {
        let extreme_from = self.shared.schedule.two_extremes_last_from(self.load.client);
        self.trouble().calm().filter(|_| extreme_from.is_none_or(|from| machine::now() < from))
    }

    pub(super) fn has_stayed(&self, calm: Option<Calm>) -> bool {
        self.calm().is_some() && self.trouble().has_stayed(calm)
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

    pub(super) fn has_receipts(&self) -> bool {
        self.shared.schedule.settings.has_receipts(self.load.client)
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

    /// Only the clients that share keys are idle for long.
    fn may_have_missed_replacement(&self) -> bool {
        let id = self.etcd().cluster().id;
        let has_kept_id = self.etcd().clusters().iter().filter(|cluster| cluster.id == id).count() > 1;
        self.load.work.shares_keys() && (has_kept_id || !self.asks_for_cluster_id())
    }

    /// A client with one server has no choice, so it spends no round trip on that question.
    fn asks_for_cluster_id(&self) -> bool {
        let setup = &self.shared.world.setup;
        let has_several_servers = matches!(setup.front, Front::Nothing | Front::Name) && setup.members > 1;
        has_several_servers || self.shared.schedule.settings.names_cluster
    }

    /// Makes a call, and checks that it returns in time, and with no error that a fault cannot cause.
    pub(super) fn call<T>(
        &self,
        name: &'static str,
        limit: Limit,
        call: impl FnOnce(Option<&Context>) -> Result<T>,
    ) -> Result<T> {
        let context = match limit {
            Limit::Default | Limit::NoContext => None,
            Limit::NoDeadline => Some(Rc::new(Context::new())),
            Limit::Deadline(ms) => Some(Rc::new(Context::with_timeout(Duration::from_millis(ms)))),
            Limit::CancelAfter(ms) => Some(cancelled_after(ms)),
        };
        let time = limit.time();
        let (shared, began, calm) = (&self.shared, machine::now(), self.calm());
        let earlier_expiries = self.etcd().token_expiries.get();
        let returns_in =
            time.map(|time| if matches!(limit, Limit::CancelAfter(_)) { time + CANCELLATION } else { time });
        let result = shared.open_calls.watch(self.judge(), &self.load, name, returns_in, || call(context.as_deref()));
        let (host, ms) = (self.host(), (machine::now() - began).as_millis());
        self.judge().count("calls", 1);
        let is_judged = time.is_none_or(|time| time >= REQUEST_TIMEOUT)
            && !CALLS_TO_MEMBERS.contains(&name)
            && self.was_served(began, REQUEST_TIMEOUT);
        self.judge().count("calls judged for availability", is_judged.into());
        shared.effort.borrow_mut().calls += 1;
        match &result {
            Ok(_) => trace::write(Level::Detail, format_args!("{host}: {name} succeeds after {ms} ms")),
            Err(failure) => {
                let kind = failure.kind();
                let message = failure.to_string();
                let is_impatient = time.is_some_and(|time| time < REQUEST_TIMEOUT) || kind == ErrorKind::Canceled;
                let is_failure = (kind == ErrorKind::DeadlineExceeded || failure.is_unreachable()) && !is_impatient;
                let level = if is_failure { Level::Notice } else { Level::Detail };
                // A wait for a lock can use up the long deadline.
                let is_excused = limit == Limit::Deadline(LONG_DEADLINE_MS) || self.trouble().has_silent_connections();
                if is_failure && message.contains("lost to conflicts") {
                    self.judge().except(Exception::UpdateWasOutrun);
                } else if is_failure && message.contains("others have written in that directory") {
                    self.judge().except(Exception::DirectoryWasBusy);
                } else if is_failure && message.contains("half changed by the transaction") {
                    self.judge().except(Exception::NoRevisionShowsTheRead);
                } else if message.contains("token of a former cluster") && self.may_have_missed_replacement() {
                    self.judge().except(Exception::TokenWasHeld);
                } else if is_failure && !is_excused && self.has_stayed(calm) {
                    self.report(Check::NeedlessFailure, format_args!("{name}: {message}"));
                } else if is_failure
                    && is_judged
                    && !(matches!(name, "acquire" | "lock") && kind == ErrorKind::DeadlineExceeded)
                {
                    // `write` judges the doubt of a write with a receipt.
                    match failure.outcome() == Outcome::MaybeApplied && !LOCK_CALLS.contains(&name) {
                        true => self.judge().except(Exception::WriteWasInFlight),
                        false => self.report(Check::Unavailable, format_args!("{name}: {message}")),
                    }
                }
                let outcome = match failure.outcome() {
                    Outcome::NotApplied => "",
                    Outcome::MaybeApplied => " (maybe applied)",
                    Outcome::Applied => " (applied)",
                };
                trace::write(level, format_args!("{host}: {name} ({limit:?}) fails after {ms} ms{outcome}: {message}"));
            }
        }
        result.inspect_err(|failure| self.check_failure(name, failure, began, earlier_expiries))
    }

    /// See `Availability::has_held`.
    pub(super) fn was_served(&self, began: Duration, limit: Duration) -> bool {
        !self.shared.is_over.get() && self.shared.availability.has_held(&self.shared, self.load.client, began, limit)
    }

    /// Like `call`, for one that waits for nothing but its response.
    pub(super) fn read<T>(
        &self,
        name: &'static str,
        limit: Limit,
        call: impl FnOnce(Option<&Context>) -> Result<T>,
    ) -> Result<T> {
        self.call(name, limit, call).inspect_err(|failure| {
            let is_used_up =
                limit == Limit::Deadline(LONG_DEADLINE_MS) && failure.kind() == ErrorKind::DeadlineExceeded;
            if is_used_up && self.calm().is_some() {
                self.report(Check::ReadTimesOut, format_args!("{name}: {failure}"));
            }
        })
    }

    /// Like `call`, for a write that gets a receipt if its client has any.
    pub(super) fn write<T>(
        &self,
        name: &'static str,
        limit: Limit,
        call: impl FnOnce(Option<&Context>) -> Result<T>,
    ) -> Result<T> {
        let (began, client) = (machine::now(), self.load.client);
        let result = self.call(name, limit, call);
        if self.shared.schedule.settings.has_receipts(client) {
            self.judge().count("writes with receipts", 1);
            if let Err(failure) = &result
                && failure.outcome() == Outcome::MaybeApplied
            {
                receipts::check_doubt(&self.shared, client, began, self.last_run_at.get(), limit.time(), failure);
            }
        }
        result
    }

    /// What the faults that never heal add to each round trip of this client.
    pub(super) fn lasting_round_trip_ms(&self) -> u64 {
        let lasting = self.shared.schedule.faults.iter().filter(|fault| fault.for_ms.is_none());
        let delays = lasting.filter_map(|fault| match fault.kind {
            Kind::Latency { client, round_trip_ms } if client == self.load.client => Some(round_trip_ms),
            _ => None,
        });
        delays.sum()
    }

    /// `earlier_expiries` counts the expiries of tokens before the call began.
    pub(super) fn check_failure(&self, name: &str, failure: &Error, began: Duration, earlier_expiries: usize) {
        let has_wrong_password = || {
            self.shared.password_was_wrong_until.get().is_some_and(|until| began.saturating_sub(REFUSAL_LASTS) <= until)
        };
        let expiries = self.etcd().token_expiries.get();
        let is_conflict = matches!(failure.kind(), ErrorKind::Condition | ErrorKind::Locked | ErrorKind::LeaseLost);
        // The keys API has one code for every refusal of a user.
        let is_token_rejected = failure.to_string().contains("invalid auth token");
        let is_explained = match (failure.kind(), failure.api_code()) {
            (_, Some(ApiCode::INVALID_AUTH_TOKEN | ApiCode::UNAUTHORIZED))
                if is_token_rejected && expiries > earlier_expiries.max(2) && self.calm().is_none() =>
            {
                self.judge().except(Exception::TokenHasExpiredThrice);
                self.judge().count("third expired tokens", 1);
                true
            }
            (ErrorKind::InvalidResponse, _)
                if ["status", "defragment", "snapshot"].contains(&name)
                    && self.shared.schedule.setup.has_users
                    && self.etcd().clusters().len() > 1
                    && failure.to_string().contains("a member or a redirect names this address") =>
            {
                self.judge().except(Exception::NamedServerIsOfAnotherCluster);
                true
            }
            (_, Some(ApiCode::AUTH_FAILED | ApiCode::INVALID_AUTH_TOKEN | ApiCode::UNAUTHORIZED)) => {
                has_wrong_password()
            }
            (ErrorKind::Canceled | ErrorKind::DeadlineExceeded, _) => true,
            (ErrorKind::Api | ErrorKind::Auth | ErrorKind::Members, _) => true,
            _ => failure.is_unreachable() || is_conflict || self.shared.is_over.get(),
        };
        if !is_explained {
            self.report(Check::UnexplainedError, format_args!("{name}: {failure}"));
        }
        self.shared.effort.borrow_mut().failed_calls += u64::from(!is_conflict);
    }

    pub(super) fn report(&self, check: Check, detail: impl Display) {
        self.judge().report(check, format_args!("{}: {detail}", self.host()));
    }

    /// Reports a violation, unless the cluster has been replaced since `cluster` was the current one.
    pub(super) fn require_of_store(&self, cluster: usize, holds: bool, what: &str) {
        if !holds && self.etcd().current() == cluster {
            self.report(Check::Outcome, what);
        }
    }

    /// Records keys and values that the program has sent or received.
    pub(super) fn add_bytes<'a>(&self, kvs: impl IntoIterator<Item = &'a KeyValue>) {
        let bytes: usize = kvs.into_iter().map(|kv| kv.key().len() + kv.value().len() + size_of::<[i64; 4]>()).sum();
        self.shared.effort.borrow_mut().bytes += bytes as u64;
    }

    /// Whether the time to recover has passed since `since`.
    pub(super) fn has_run_out(&self, since: Duration) -> bool {
        let waited = machine::now().saturating_sub(since);
        self.shared.is_over.get() || waited > self.shared.patience(self.load.client)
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
            self.report(check, why);
        }
    }
}

/// Makes the call for `Program::call`, and blocks until it ends.
pub(super) fn blocking<T: Output>(call: Call<T>) -> impl FnOnce(Option<&Context>) -> Result<T> {
    move |context| within(context, call).wait()
}

fn cancelled_after(ms: u64) -> Rc<Context> {
    let context = Rc::new(Context::new());
    let (unless_dropped, timer) = (Rc::downgrade(&context), machine::sleep(Duration::from_millis(ms)));
    machine::spawn(async move {
        timer.await;
        unless_dropped.upgrade().inspect(|context| context.cancel());
    });
    context
}
