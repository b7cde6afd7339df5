//! Threads that share one client, make blocking and asynchronous calls, and record what they were told.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use etcd_test_checker::transactions::{Call, Entry, History, Outcome, Request};
use etcd_test_checker::{Clock, Seeded};
use etcd_test_harness::KvResult;
use etcd_test_harness::{Client, Config, Context};
use etcd_test_load::kv_calls::{self, KvCalls};
use etcd_test_load::kv_requests::Requests;
use etcd_test_support::Laboratory;
use etcd_test_support::oracle::Stored;

use crate::client_log::logging;
use crate::faults::{Ended, Progress, StopWhenDropped};
use crate::settings::{REQUEST_TIMEOUT_MS, Seed};

/// The client has a namespace of its own.
const CALLS: KvCalls = KvCalls("");

const BLOCKING_THREADS: usize = 12;
const THREADS_WITH_FUTURES: usize = 2;
/// These make only calls that can share a request, and the last of them with futures.
const PLAIN_THREADS: usize = 9;
const THREADS: usize = BLOCKING_THREADS + THREADS_WITH_FUTURES + PLAIN_THREADS;
/// What a thread with futures has in flight.
const FUTURES: usize = 4;
const PLAIN_FUTURES: usize = 8;
/// For so long the plain threads prefer one kind of call.
const PHASE_NS: u64 = 50_000_000;
/// One call in so many is cancelled. Short deadlines would move the client away from the member that a fault is aimed at.
const CANCELLED: u64 = 64;
const PAUSE_AFTER_FAILURE: Duration = Duration::from_millis(10);

#[derive(Clone, Copy)]
pub(super) struct Load {
    pub(super) seed: Seed,
    /// A planted fault: an undecided blocking call is made again, and only its second result is recorded.
    pub(super) resends: bool,
}

impl Load {
    pub(super) fn new(name: &str) -> Load {
        Load { seed: Seed::choose(name), resends: false }
    }

    /// Runs until `faults` returns, which leaves the cluster healthy.
    pub(super) fn run(
        self,
        laboratory: &Laboratory,
        configure: impl FnOnce(Config) -> Config + Send,
        faults: impl FnOnce(&Client, &Progress) + Send,
    ) -> History {
        self.run_at(laboratory, &laboratory.endpoints(), configure, faults)
    }

    /// The same with other endpoints than the members' own.
    pub(super) fn run_at(
        self,
        laboratory: &Laboratory,
        endpoints: &[String],
        configure: impl FnOnce(Config) -> Config + Send,
        faults: impl FnOnce(&Client, &Progress) + Send,
    ) -> History {
        let store = laboratory.member(0).oracle().v3();
        let before = store.revision();
        let namespace = format!("load-{before}/");
        let calls = laboratory.in_client_namespace(|| {
            let config = Config::new(endpoints).request_timeout_ms(REQUEST_TIMEOUT_MS).set("batch_writes", "true");
            let client = configure(logging(config)).namespace(&namespace).build();
            let calls = self.record(&client, faults);
            assert!(client.metric("batches_total") > 0.0, "no calls have shared a request");
            calls
        });
        let of_the_load = |Stored { key, value, version, create_revision, mod_revision, .. }| {
            let (key, value) = (key.strip_prefix(namespace.as_bytes())?[0], String::from_utf8_lossy(&value).into());
            Some(Entry { key, value, version, create_revision, mod_revision })
        };
        History { calls, changes: store.changes_after(before).into_iter().filter_map(of_the_load).collect() }
    }

    fn record(self, client: &Client, faults: impl FnOnce(&Client, &Progress)) -> Vec<Call> {
        let (stop, progress, clock) = (&AtomicBool::new(false), &Progress::of(THREADS), Clock::start());
        let work = move |thread: usize| {
            let random = self.seed.sequence(thread as u64);
            let requests = Requests::new(random.branch(1), thread);
            let mut caller = Caller { client, progress, clock, thread, random, requests, calls: Vec::new() };
            while !stop.load(Ordering::Relaxed) {
                match thread {
                    _ if thread == THREADS - 1 => caller.call_with_futures(PLAIN_FUTURES),
                    _ if thread < BLOCKING_THREADS || caller.is_plain() => caller.call(self.resends),
                    _ => caller.call_with_futures(FUTURES),
                }
            }
            caller.calls
        };
        thread::scope(|scope| {
            let stopping = StopWhenDropped(stop);
            let threads: Vec<_> = (0..THREADS).map(|thread| scope.spawn(move || work(thread))).collect();
            faults(client, progress);
            drop(stopping);
            threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
        })
    }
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
    fn is_plain(&self) -> bool {
        self.thread >= THREADS - PLAIN_THREADS
    }

    fn choose(&mut self) -> Request {
        if self.is_plain() { self.requests.choose_plain(self.clock.now() / PHASE_NS) } else { self.requests.choose() }
    }

    fn call(&mut self, resends: bool) {
        let (request, start) = (self.choose(), self.clock.now());
        let (context, is_cancelled) = (&Context::new(), self.random.below(CANCELLED) == 0);
        let result = thread::scope(|scope| {
            if is_cancelled {
                scope.spawn(|| context.cancel());
            }
            CALLS.run(self.client.kv_with(is_cancelled.then_some(context)), &request)
        });
        let mut outcome = outcome_of(&request, result);
        if resends && outcome == Outcome::Maybe {
            outcome = outcome_of(&request, CALLS.run(self.client.kv(), &request));
        }
        self.note(Call { start, end: self.clock.now(), request, outcome }, is_cancelled);
    }

    fn call_with_futures(&mut self, count: usize) {
        let running = (0..count).map(|_| {
            let (request, start) = (self.choose(), self.clock.now());
            (CALLS.start(self.client.kv(), &request), request, start)
        });
        for (future, request, start) in running.collect::<Vec<_>>() {
            let is_cancelled = self.random.below(CANCELLED) == 0;
            if is_cancelled {
                future.cancel();
            }
            let outcome = outcome_of(&request, future.finish_kv());
            self.note(Call { start, end: self.clock.now(), request, outcome }, is_cancelled);
        }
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

fn outcome_of(request: &Request, result: KvResult) -> Outcome {
    kv_calls::outcome(result)
        .unwrap_or_else(|failure| panic!("no fault explains this failure of {request:?}: {failure:?}"))
}
