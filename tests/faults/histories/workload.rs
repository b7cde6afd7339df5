//! Threads that get, set, create, swap and delete a few keys over one client, and record what they were told.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use etcd_client::Outcome;
use etcd_test_checker::{Answer, Call, Clock, History, Operation};
use etcd_test_load::keys_calls;

use crate::faults::{Ended, Progress};
use crate::load_client::LoadClient;
use crate::settings::{Seed, elapsed};

/// What the threads do.
#[derive(Debug, Clone)]
pub(crate) struct Workload {
    pub(crate) keys: Vec<String>,
    pub(crate) threads: usize,
    pub(crate) seed: Seed,
}

impl Workload {
    pub(crate) fn new(dir: &str, seed: Seed) -> Workload {
        let keys = (0..4).map(|number| format!("{dir}/{number}")).collect();
        Workload { keys, threads: 8, seed }
    }

    /// Runs the threads until `faults` has returned, and gives what they recorded, with a last look at each key.
    pub(crate) fn run(&self, client: &LoadClient, stop: &AtomicBool, faults: impl FnOnce(&Progress)) -> History {
        let progress = &Progress::of(self.threads);
        let clock = Clock::start();
        println!("{:.3} s: the history begins", elapsed());
        thread::scope(|scope| {
            let threads: Vec<_> = (0..self.threads)
                .map(|number| {
                    let recorder = Recorder::new(client, progress, clock, number);
                    scope.spawn(move || self.thread(recorder, stop))
                })
                .collect();
            faults(progress);
            let mut history = History::default();
            threads.into_iter().for_each(|thread| history.merge(thread.join().expect("no panic")));
            let mut last = Recorder::new(client, progress, clock, self.threads);
            self.keys.iter().for_each(|key| drop(last.call(key, Call::Get)));
            history.merge(last.history);
            history
        })
    }

    fn thread(&self, mut recorder: Recorder<'_>, stop: &AtomicBool) -> History {
        let mut random = self.seed.sequence(recorder.thread as u64);
        for number in (0_usize..).take_while(|_| !stop.load(Ordering::Relaxed)) {
            let key = random.choose(&self.keys);
            let value = format!("{}-{number}", recorder.thread);
            keys_calls::make_random(&mut random, value, |call| recorder.call(key, call));
        }
        recorder.history
    }
}

/// One thread's calls and answers.
pub(crate) struct Recorder<'a> {
    client: &'a LoadClient,
    progress: &'a Progress,
    clock: Clock,
    thread: usize,
    history: History,
}

impl<'a> Recorder<'a> {
    fn new(client: &'a LoadClient, progress: &'a Progress, clock: Clock, thread: usize) -> Recorder<'a> {
        Recorder { client, progress, clock, thread, history: History::default() }
    }

    fn call(&mut self, key: &str, call: Call) -> Answer {
        let start = self.clock.now();
        let result = keys_calls::carry_out(self.client, None, key, &call);
        let end = self.clock.now();
        let outcome = result.as_ref().err().map(|error| self.client.outcome_of(error));
        let answer = match keys_calls::answer(&call, &result) {
            Answer::Maybe if outcome == Some(Outcome::NotApplied) => Answer::NotApplied,
            answer => answer,
        };
        let ended = match &answer {
            Answer::Done { .. } => Ended::Written,
            Answer::Maybe => Ended::Undecided,
            _ => Ended::Otherwise,
        };
        self.progress.note(self.thread, ended);
        let operation = Operation { thread: self.thread, start, end, call, answer: answer.clone() };
        self.history.add(key, operation);
        answer
    }
}
