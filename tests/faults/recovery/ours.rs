//! The load on our client, with its default settings, except for the timeouts of the plan.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use etcd_client::keys::{GetOptions, SetOptions, WatchOptions, Watcher};
use etcd_client::{ApiCode, Client, Context, Error, ErrorKind, Outcome, Protocol, Result};
use etcd_test_clients::{config, ms, starting_at_first, text};
use etcd_test_support::wait_until;

use crate::record::{Call, CallFailure, Event, Kind, SharedRecord, now};
use crate::subject::Plan;

/// The order in which a thread makes its calls, the same as in load.go.
const ORDER: [Kind; 6] = [Kind::Set, Kind::QuorumGet, Kind::Create, Kind::Get, Kind::Delete, Kind::Swap];
const WATCHER_STOPS: Duration = Duration::from_secs(1);

pub(crate) struct OurRun {
    stopped: Arc<AtomicBool>,
    threads: Vec<JoinHandle<()>>,
    /// The context of the watcher's calls.
    watch_context: Context,
    watching: JoinHandle<()>,
}

impl OurRun {
    /// Starts the threads on the machine of the calling thread.
    pub(crate) fn start(plan: &Plan, protocol: Protocol, record: &Arc<SharedRecord>) -> OurRun {
        let config = config(&plan.endpoints)
            .request_timeout(ms(plan.deadline_ms))
            .set("header_timeout", format!("{}ms", plan.header_timeout_ms))
            .protocol(protocol);
        let calling = starting_at_first(&config, &plan.first);
        let watched = starting_at_first(&config, &plan.first);
        let stopped = Arc::new(AtomicBool::new(false));
        let options = WatchOptions::new().after_index(plan.after_index).recursive(true);
        let watcher = watched.keys().watch_with(&format!("{}/written", plan.dir), &options).expect("a watcher");
        let threads = (0..plan.threads).map(|number| {
            let mut thread = CallingThread::new(plan, &calling, number, record);
            let stopped = Arc::clone(&stopped);
            thread::spawn(move || thread.run(&stopped))
        });
        let threads = threads.collect();
        let watch_context = Context::new();
        let watching = {
            let context = watch_context.clone();
            let record = Arc::clone(record);
            thread::spawn(move || watch(watcher, &context, &record))
        };
        OurRun { stopped, threads, watch_context, watching }
    }

    pub(crate) fn stop(self) {
        self.stopped.store(true, Ordering::Relaxed);
        self.threads.into_iter().for_each(|thread| thread.join().expect("no panic of a calling thread"));
        self.watch_context.cancel();
        let deadline = Instant::now() + WATCHER_STOPS;
        wait_until("the watcher stops", || self.watching.is_finished());
        assert!(Instant::now() < deadline, "the watcher has stopped late");
        self.watching.join().expect("no panic of the watching thread");
    }
}

fn watch(mut watcher: Watcher, context: &Context, record: &SharedRecord) {
    loop {
        let next = watcher.next().context(context).wait();
        let at = now();
        match next {
            Ok(event) => {
                let node = event.node().expect("a node");
                record.lock().events.push(Event { index: node.modified_index(), value: text(node.value()), at });
            }
            Err(failure) if failure.kind() == ErrorKind::Canceled => return,
            Err(failure) => {
                record.lock().watch_failures.push((at, failure.to_string()));
                // The writers stay far within etcd's history, so a client that has lost its place is at fault.
                if failure.api_code() == Some(ApiCode::EVENT_INDEX_CLEARED) {
                    return;
                }
            }
        }
    }
}

/// One call after another on keys of its own.
struct CallingThread {
    client: Client,
    record: Arc<SharedRecord>,
    dir: String,
    pace: Duration,
    number: usize,
    calls: usize,
    /// The key that the last create made, where it is known to exist.
    created: Option<String>,
    /// The key that swaps change, and its index; None where it has to be made first.
    swapped: Option<(String, u64)>,
}

impl CallingThread {
    fn new(plan: &Plan, client: &Client, number: usize, record: &Arc<SharedRecord>) -> CallingThread {
        CallingThread {
            client: client.clone(),
            record: Arc::clone(record),
            dir: format!("{}/{number}", plan.calls),
            pace: Duration::from_millis(plan.pace_ms),
            number,
            calls: number,
            created: None,
            swapped: None,
        }
    }

    fn run(&mut self, stopped: &AtomicBool) {
        while !stopped.load(Ordering::Relaxed) {
            let next = Instant::now() + self.pace;
            let kind = ORDER[self.calls % ORDER.len()];
            if kind != Kind::Delete || self.created.is_some() {
                let started = now();
                let result = self.carry_out(kind);
                let call = Call { thread: self.number, kind, started, ended: now(), failure: result.err().map(told) };
                self.record.lock().calls.push(call);
            }
            self.calls += 1;
            thread::sleep(next.saturating_duration_since(Instant::now()));
        }
    }

    fn carry_out(&mut self, kind: Kind) -> Result<()> {
        let (own, value) = (self.key("own"), self.calls.to_string());
        let send_get = |quorum| match quorum {
            true => self.client.keys().get(&own).wait(),
            false => self.client.keys().get_with(&own, &GetOptions::new().quorum(false)).wait(),
        };
        let get = |quorum| match send_get(quorum) {
            // A thread may read before its first set.
            Err(failure) if failure.api_code() == Some(ApiCode::KEY_NOT_FOUND) => Ok(()),
            other => other.map(drop),
        };
        match kind {
            Kind::Set => self.client.keys().set(&own, &value).wait().map(drop),
            Kind::QuorumGet => get(true),
            Kind::Get => get(false),
            Kind::Create => {
                let key = self.key(&format!("created-{}", self.calls));
                let result = self.client.keys().create(&key, &value).wait().map(drop);
                self.created = result.is_ok().then_some(key);
                result
            }
            Kind::Delete => {
                let key = self.created.take().expect("a key that is known to exist");
                self.client.keys().delete(&key).wait().map(drop)
            }
            Kind::Swap => self.swap(&value),
        }
    }

    /// Goes on with another key after an error, for the write that failed may still happen to the old one.
    fn swap(&mut self, value: &str) -> Result<()> {
        let (key, done) = match self.swapped.take() {
            Some((key, prev_index)) => {
                let done = self.client.keys().set_with(&key, value, &SetOptions::new().prev_index(prev_index)).wait();
                (key, done)
            }
            None => {
                let key = self.key(&format!("swapped-{}", self.calls));
                let done = self.client.keys().create(&key, value).wait();
                (key, done)
            }
        };
        self.swapped = Some((key, done?.node().expect("a node").modified_index()));
        Ok(())
    }

    fn key(&self, name: &str) -> String {
        format!("{}/{name}", self.dir)
    }
}

fn told(failure: Error) -> CallFailure {
    let undecided = failure.outcome() != Outcome::NotApplied;
    CallFailure { text: format!("{:?}, {:?}: {failure}", failure.kind(), failure.outcome()), undecided }
}
