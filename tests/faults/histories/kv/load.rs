//! Threads that share one client, make blocking and asynchronous calls, and record what they were told.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use etcd_client::coordination::Mirror;
use etcd_client::kv::{Kv, OpResponse};
use etcd_client::{Client, Config, Context, Result};
use etcd_test_checker::transactions::{Call, Entry, History, Outcome, Request};
use etcd_test_checker::{Clock, Seeded, counters};
use etcd_test_clients::{config, metric};
use etcd_test_load::counter_calls::Form;
use etcd_test_load::kv_calls::{self, KvCalls};
use etcd_test_load::kv_requests::Requests;
use etcd_test_support::Laboratory;
use etcd_test_support::oracle::Stored;

use crate::client_log::logging;
use crate::faults::{Ended, Progress, StopWhenDropped};
use crate::load_client::LoadClient;
use crate::settings::{REQUEST_TIMEOUT, Seed};
use crate::updaters::{self, Updater};

/// The client has a namespace of its own.
const CALLS: KvCalls = KvCalls("");

#[derive(Clone, Copy)]
enum Role {
    Blocking(Mix),
    /// With so many in flight.
    Futures(Mix, usize),
    /// Current reads of the mirror that these threads share.
    Mirror,
    Counter,
}

#[derive(Clone, Copy)]
enum Mix {
    All,
    /// Calls that can share a request under `batch_writes`.
    Plain,
    /// Calls that can share a request under `batch_transactions`.
    Small,
}

/// How many threads have each role.
const ROLES: [(Role, usize); 8] = [
    (Role::Blocking(Mix::All), 12),
    (Role::Futures(Mix::All, 4), 2),
    (Role::Blocking(Mix::Plain), 8),
    (Role::Futures(Mix::Plain, 8), 1),
    (Role::Blocking(Mix::Small), 6),
    (Role::Futures(Mix::Small, 8), 1),
    (Role::Mirror, 3),
    (Role::Counter, 5),
];

/// For so long the plain threads prefer one kind of call.
const PHASE_NS: u64 = 50_000_000;
/// One call in so many is cancelled. Short deadlines would move the client away from the member that a fault is aimed at.
const CANCELLED: u64 = 64;
const MAX_READER_PAUSE_US: u64 = 20_000;
const PAUSE_AFTER_FAILURE: Duration = Duration::from_millis(10);

#[derive(Clone, Copy)]
pub(super) struct Load {
    pub(super) seed: Seed,
    /// A planted fault: an undecided blocking call is made again, and only its second result is recorded.
    pub(super) resends: bool,
    /// Whether the client has `batch_transactions` and `combine_updates`.
    pub(super) shares_commits: bool,
}

impl Load {
    pub(super) fn new(name: &str) -> Load {
        Load { seed: Seed::choose(name), resends: false, shares_commits: true }
    }

    /// Runs until `faults` returns, which leaves the cluster healthy. Checks the counter, and returns the other calls.
    pub(super) fn run(
        self,
        laboratory: &Laboratory,
        configure: impl FnOnce(Config) -> Config + Send,
        faults: impl FnOnce(&LoadClient, &Progress) + Send,
    ) -> History {
        self.run_at(laboratory, &laboratory.endpoints(), configure, faults)
    }

    /// The same with other endpoints than the members' own.
    pub(super) fn run_at(
        self,
        laboratory: &Laboratory,
        endpoints: &[String],
        configure: impl FnOnce(Config) -> Config + Send,
        faults: impl FnOnce(&LoadClient, &Progress) + Send,
    ) -> History {
        let store = laboratory.member(0).oracle().v3();
        let before = store.revision();
        let namespace = format!("load-{before}/");
        let (calls, updates) = laboratory.in_client_namespace(|| {
            let config = config(endpoints).request_timeout(REQUEST_TIMEOUT).set("batch_writes", "true");
            let shares = self.shares_commits.to_string();
            let config = config.set("batch_transactions", &shares).set("combine_updates", &shares);
            let client = LoadClient::new(configure(logging(config)).namespace(&namespace));
            let calls = self.record(&client, faults);
            assert!(metric(&client, "batches_total") > 0.0, "no calls have shared a request");
            calls
        });
        let changes = store.changes_after(before);
        updaters::assert_exact(updates, &changes, &namespace, self.shares_commits);
        History { calls, changes: entries_below(&namespace, changes), batches_transactions: self.shares_commits }
    }

    fn record(
        self,
        client: &LoadClient,
        faults: impl FnOnce(&LoadClient, &Progress),
    ) -> (Vec<Call>, Vec<counters::Call>) {
        let roles = &ROLES.map(|(role, threads)| vec![role; threads]).concat();
        let (stop, progress, clock) = (&AtomicBool::new(false), &Progress::of(roles.len()), Clock::start());
        let mirror = &client.mirror(CALLS.0).expect("a mirror");
        let work = move |thread: usize| {
            let random = self.seed.sequence(thread as u64);
            let (requests, mut updater) = (Requests::new(random.branch(1), thread), Updater::new(clock, thread));
            let mut caller = Caller { client, progress, clock, thread, random, requests, calls: Vec::new() };
            while !stop.load(Ordering::Relaxed) {
                match roles[thread] {
                    Role::Blocking(mix) => caller.call(mix, self.resends),
                    Role::Futures(mix, count) => caller.call_with_futures(mix, count),
                    Role::Mirror => caller.read_current(mirror),
                    Role::Counter => caller.update(&mut updater),
                }
            }
            (caller.calls, updater.calls)
        };
        thread::scope(|scope| {
            let stopping = StopWhenDropped(stop);
            let threads: Vec<_> = (0..roles.len()).map(|thread| scope.spawn(move || work(thread))).collect();
            faults(client, progress);
            drop(stopping);
            let (calls, updates): (Vec<_>, Vec<_>) =
                threads.into_iter().map(|thread| thread.join().expect("no panic")).unzip();
            (calls.into_iter().flatten().collect(), updates.into_iter().flatten().collect())
        })
    }
}

/// The changes of the checker's keys, which are one byte after the prefix.
pub(super) fn entries_below(prefix: &str, changes: Vec<Stored>) -> Vec<Entry> {
    let entry = |Stored { key, value, version, create_revision, mod_revision, .. }| {
        let &[key] = key.strip_prefix(prefix.as_bytes())? else { return None };
        Some(Entry { key, value: String::from_utf8_lossy(&value).into(), version, create_revision, mod_revision })
    };
    changes.into_iter().filter_map(entry).collect()
}

struct Caller<'a> {
    client: &'a Client,
    progress: &'a Progress,
    clock: Clock,
    thread: usize,
    random: Seeded,
    requests: Requests,
    calls: Vec<Call>,
}

impl Caller<'_> {
    fn choose(&mut self, mix: Mix) -> Request {
        match mix {
            Mix::All => self.requests.choose(),
            Mix::Plain => self.requests.choose_plain(self.clock.now() / PHASE_NS),
            Mix::Small => self.requests.choose_small(),
        }
    }

    /// Also returns whether it has cancelled the call.
    fn cancel_now_and_then<T>(&mut self, call: impl FnOnce(Kv<'_>, Option<&Context>) -> T) -> (T, bool) {
        let (context, is_cancelled) = (&Context::new(), self.random.below(CANCELLED) == 0);
        thread::scope(|scope| {
            if is_cancelled {
                scope.spawn(|| context.cancel());
            }
            (call(self.client.kv(), is_cancelled.then_some(context)), is_cancelled)
        })
    }

    fn call(&mut self, mix: Mix, resends: bool) {
        let (request, start) = (self.choose(mix), self.clock.now());
        let (result, is_cancelled) = self.cancel_now_and_then(|kv, context| CALLS.run(kv, context, &request));
        let mut outcome = outcome_of(&request, result);
        if resends && outcome == Outcome::Maybe {
            outcome = outcome_of(&request, CALLS.run(self.client.kv(), None, &request));
        }
        self.note(Call { start, end: self.clock.now(), request, outcome }, is_cancelled);
    }

    fn call_with_futures(&mut self, mix: Mix, count: usize) {
        let running = (0..count).map(|_| {
            let (request, start) = (self.choose(mix), self.clock.now());
            // Only a call that is to be cancelled gets a context, so that the others have the client's request timeout.
            let context = (self.random.below(CANCELLED) == 0).then(|| Context::with_timeout(REQUEST_TIMEOUT));
            (CALLS.start(self.client.kv(), context.as_ref(), &request), context, request, start)
        });
        for (started, context, request, start) in running.collect::<Vec<_>>() {
            if let Some(context) = &context {
                context.cancel();
            }
            let outcome = outcome_of(&request, started.wait());
            self.note(Call { start, end: self.clock.now(), request, outcome }, context.is_some());
        }
    }

    fn read_current(&mut self, mirror: &Mirror) {
        // Without a pause, the readers would stay in step, and none would come while the question of another is under way.
        thread::sleep(Duration::from_micros(self.random.below(MAX_READER_PAUSE_US)));
        let (keys, start) = (self.requests.choose_range(), self.clock.now());
        let result = CALLS.read_current(mirror, &Context::with_timeout(REQUEST_TIMEOUT), &keys);
        let request = Request::Get { keys, revision: 0 };
        self.note(Call { start, end: self.clock.now(), outcome: outcome_of(&request, result), request }, false);
    }

    fn update(&mut self, updater: &mut Updater) {
        let form = Form::choose(|limit| self.random.below(limit));
        if let (Err(failure), _) = self.cancel_now_and_then(|kv, context| updater.call(kv, context, form)) {
            let is_explained = kv_calls::is_explained_by_a_fault(&failure);
            assert!(is_explained, "no fault explains this failure of {form:?}: {failure:?}");
            thread::sleep(PAUSE_AFTER_FAILURE);
        }
        self.progress.note(self.thread, Ended::Otherwise);
    }

    fn note(&mut self, call: Call, is_cancelled: bool) {
        match &call.outcome {
            Outcome::Answered { revision, reply } => {
                self.requests.note(*revision, reply);
                let is_get = matches!(call.request, Request::Get { .. });
                self.progress.note(self.thread, if is_get { Ended::Otherwise } else { Ended::Written });
            }
            // It says nothing about a fault, so it must not end one.
            _ if is_cancelled => {}
            _ => {
                self.progress.note(self.thread, Ended::Undecided);
                thread::sleep(PAUSE_AFTER_FAILURE);
            }
        }
        self.calls.push(call);
    }
}

fn outcome_of(request: &Request, result: Result<OpResponse>) -> Outcome {
    kv_calls::outcome(result)
        .unwrap_or_else(|failure| panic!("no fault explains this failure of {request:?}: {failure:?}"))
}
