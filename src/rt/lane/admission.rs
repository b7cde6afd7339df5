//! Limits how many blocking calls run at once. When responses arrive within microseconds, a few calls saturate the
//! processors. More calls only compete for them, and some then wait tens of milliseconds to be scheduled. The excess
//! therefore waits here in FIFO order. The limit rises with the latency.

use std::collections::VecDeque;
use std::sync::{Arc, Condvar};
use std::time::{Duration, Instant};

use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::rt::waiting::wait_while;

/// A lower bound on the CPU time of a call, kernel included. The latency divided by this is the number of calls that
/// saturates one processor.
const CPU_PER_CALL: Duration = Duration::from_micros(20);

/// Lets one call use the processor while others wait for their responses.
const MIN_CALLS_PER_PROCESSOR: usize = 3;

/// Multiplied by the number of waiters. A waiter that has waited that long gets the next free permit. Until then, the
/// thread that freed the permit may reuse it, because it is already running and waking another costs as much as a call.
/// So a waiter is woken about once per `FAIR_WAIT`, however many there are.
const FAIR_WAIT: Duration = Duration::from_micros(150);

/// The smallest step by which a slower call raises `min_latency`, so that even a tiny value recovers.
const MIN_DECAY: Duration = Duration::from_nanos(500);

/// A call that has waited this long releases its permit, because it is not using a processor. A lower value would also
/// catch calls that only wait to be scheduled, and admit more calls when there are already too many.
#[cfg(unix)]
pub const SLOW_AFTER: Duration = Duration::from_millis(5);

/// No call waits longer than this for admission.
const MAX_WAIT: Duration = Duration::from_millis(20);

/// A call whose deadline is closer than this skips the queue, because a long queue takes tens of milliseconds.
const URGENT_WITHIN: Duration = Duration::from_millis(50);

/// Returns a call's deadline. It is evaluated, and the clock is read, only when no permit is free.
pub type Deadline<'a> = &'a dyn Fn() -> Option<Instant>;

/// Whether a call must start immediately.
fn is_urgent(deadline: Option<Instant>) -> bool {
    deadline.is_some_and(|deadline| deadline.saturating_duration_since(clock::read()) < URGENT_WITHIN)
}

/// The latency class of a call. Each class has its own limit. Otherwise a few writes that wait for a disk would take
/// all permits from fast reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnsweredBy {
    /// One member responds from memory.
    Member,
    /// The cluster must reach consensus and persist the request first.
    Cluster,
}

/// One `Admission` per latency class.
#[derive(Debug, Default)]
pub struct Admissions {
    member: Admission,
    cluster: Admission,
}

impl Admissions {
    /// Enables the limits. Deferred until there are several concurrent callers, because counting processors reads
    /// files.
    pub fn count_processors(&mut self) {
        if self.member.processors.is_none() {
            self.set_processors(std::thread::available_parallelism().ok().map(usize::from));
        }
    }

    pub fn set_processors(&mut self, processors: Option<usize>) {
        self.member.processors = processors;
        self.cluster.processors = processors;
    }

    pub fn of(&mut self, answered_by: AnsweredBy) -> &mut Admission {
        match answered_by {
            AnsweredBy::Member => &mut self.member,
            AnsweredBy::Cluster => &mut self.cluster,
        }
    }
}

#[derive(Debug)]
pub struct Admission {
    /// `None` admits every call.
    processors: Option<usize>,
    /// The permits in use: admitted calls that have neither ended nor become slow.
    active: usize,
    waiting: VecDeque<(Instant, Arc<Waiter>)>,
    /// An estimate of the lowest latency among recent calls.
    min_latency: Duration,
}

impl Default for Admission {
    fn default() -> Admission {
        Admission { processors: None, active: 0, waiting: VecDeque::new(), min_latency: Duration::from_secs(1) }
    }
}

impl Admission {
    fn limit(&self) -> usize {
        let Some(processors) = self.processors else { return usize::MAX };
        let per_processor = self.min_latency.as_nanos() / CPU_PER_CALL.as_nanos();
        processors.saturating_mul(usize::try_from(per_processor).unwrap_or(usize::MAX).max(MIN_CALLS_PER_PROCESSOR))
    }

    /// Whether so many calls at once would have to wait.
    pub fn would_limit(&self, calls: usize) -> bool {
        self.limit() < calls
    }

    /// Admits the caller and returns `None`, or queues it and returns its waiter.
    pub fn enter(&mut self, deadline: Deadline<'_>) -> Option<Arc<Waiter>> {
        if self.active < self.limit() || is_urgent(deadline()) {
            self.active += 1;
            return None;
        }
        let waiter = Arc::new(Waiter::default());
        self.waiting.push_back((clock::read(), waiter.clone()));
        Some(waiter)
    }

    /// Releases the permit of a call that has ended or become slow. Returns the waiter that gets the permit, if any.
    #[must_use]
    pub fn leave(&mut self, now: Instant) -> Option<Arc<Waiter>> {
        let fair_wait = FAIR_WAIT.saturating_mul(u32::try_from(self.waiting.len()).unwrap_or(u32::MAX));
        let has_waited = |since: &Instant| now.saturating_duration_since(*since) > fair_wait;
        let is_due = |(since, _): &(Instant, Arc<Waiter>)| self.active < self.limit() || has_waited(since);
        match self.waiting.front().is_some_and(is_due) {
            true => self.waiting.pop_front().map(|(_, next)| next),
            false => {
                self.active = self.active.saturating_sub(1);
                None
            }
        }
    }

    /// Records a call's latency. Zero means that the call never waited for a response, and is ignored.
    pub fn record_latency(&mut self, time: Duration) {
        if time.is_zero() {
            return;
        }
        // If the latency rises, the estimate follows within a few hundred calls.
        let decay = (self.min_latency / 64).max(MIN_DECAY);
        self.min_latency = time.min(self.min_latency.saturating_add(decay));
    }

    /// Admits a waiter whose wait timed out, even beyond the limit.
    pub fn force_admit(&mut self, waiter: &Arc<Waiter>) {
        // The search is short: the waiter that times out is usually the oldest.
        if let Some(position) = self.waiting.iter().position(|(_, other)| Arc::ptr_eq(waiter, other)) {
            self.waiting.remove(position);
            self.active += 1;
        }
    }
}

/// A thread that waits for admission.
#[derive(Debug, Default)]
pub struct Waiter {
    is_admitted: Mutex<bool>,
    admitted: Condvar,
}

impl Waiter {
    pub fn admit(&self) {
        *self.is_admitted.lock() = true;
        self.admitted.notify_one();
    }

    /// True if admitted, false if the wait timed out. Never waits past the deadline.
    pub fn wait(&self, deadline: Option<Instant>) -> bool {
        let until = end_of_wait(clock::read(), deadline);
        let is_admitted = self.is_admitted.lock();
        *wait_while(&self.admitted, &self.is_admitted, is_admitted, until, |is_admitted| !*is_admitted)
    }
}

fn end_of_wait(now: Instant, deadline: Option<Instant>) -> Option<Instant> {
    [now.checked_add(MAX_WAIT), deadline].into_iter().flatten().min()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FAST: Duration = Duration::from_micros(40);

    fn admission(min_latency: Duration) -> Admission {
        Admission { min_latency, processors: Some(2), ..Admission::default() }
    }

    fn fill(admission: &mut Admission) -> usize {
        std::iter::from_fn(|| admission.enter(&|| None).is_none().then_some(())).count()
    }

    #[test]
    fn a_few_calls_are_enough_where_answers_come_at_once_and_many_are_let_in_where_not() {
        for (min_latency, limit) in [(1, 6), (40, 6), (300, 30), (2000, 200)] {
            assert_eq!(fill(&mut admission(Duration::from_micros(min_latency))), limit, "{min_latency} us");
        }
    }

    #[test]
    fn whoever_has_waited_is_let_in_by_the_next_who_leaves_in_turn() {
        let mut admission = admission(FAST);
        fill(&mut admission);
        let (first, second) = (admission.waiting[0].1.clone(), admission.enter(&|| None).expect("it waits"));
        let later = Instant::now() + 4 * FAIR_WAIT;
        for waiter in [&first, &second] {
            assert!(Arc::ptr_eq(waiter, &admission.leave(later).expect("the next one")));
        }
        assert_eq!((admission.leave(later).is_none(), admission.active), (true, 5));
    }

    #[test]
    fn the_thread_that_runs_may_go_on_but_not_two_places_stay_empty() {
        let mut admission = admission(FAST);
        fill(&mut admission);
        let now = admission.waiting[0].0;
        assert!(admission.leave(now).is_none(), "it may come back at once");
        assert!(admission.leave(now).is_some(), "it did not");
    }

    #[test]
    fn calls_that_the_cluster_answers_take_no_place_from_those_that_one_member_answers() {
        let mut admissions = Admissions::default();
        admissions.count_processors();
        for answered_by in [AnsweredBy::Cluster, AnsweredBy::Member] {
            let admission = admissions.of(answered_by);
            admission.record_latency(FAST);
            (0..10_000).for_each(|_| drop(admission.enter(&|| None)));
            assert!(admission.waiting.len() > 1000, "{answered_by:?}");
            admission.waiting.clear();
            assert!(admission.active >= MIN_CALLS_PER_PROCESSOR, "{answered_by:?}: none was let in");
        }
    }

    #[test]
    fn who_has_little_time_is_let_in_at_once() {
        let mut admission = admission(FAST);
        fill(&mut admission);
        let is_admitted = |ms| admission.enter(&|| Instant::now().checked_add(Duration::from_millis(ms))).is_none();
        assert_eq!([5, 0, 60_000].map(is_admitted), [true, true, false]);
        assert_eq!((admission.active, admission.waiting.len()), (8, 2));
    }

    #[test]
    fn the_quickest_call_is_forgotten_when_answers_take_longer() {
        let mut admission = admission(FAST);
        let calls = (0..).take_while(|_| {
            admission.record_latency(Duration::from_millis(2));
            admission.limit() < 64
        });
        assert!((100..400).contains(&calls.count()));
        for useless in [Duration::ZERO, Duration::from_nanos(1)] {
            admission.record_latency(useless);
            (0..500).for_each(|_| admission.record_latency(Duration::from_millis(2)));
            assert!(admission.limit() >= 64, "a call that failed at once lowers the limit permanently");
        }
        admission.record_latency(FAST);
        assert_eq!(admission.limit(), 6);
    }

    #[test]
    fn who_has_had_enough_is_let_in_once() {
        let mut admission = admission(FAST);
        fill(&mut admission);
        let waiter = admission.waiting[0].1.clone();
        admission.force_admit(&waiter);
        admission.force_admit(&waiter);
        assert_eq!((admission.active, admission.waiting.len()), (7, 0));
        assert!(!waiter.wait(None));
        waiter.admit();
        assert!(waiter.wait(None));
    }

    #[test]
    fn nobody_waits_beyond_his_deadline() {
        let now = Instant::now();
        assert_eq!(end_of_wait(now, Some(now)), Some(now));
        assert_eq!(end_of_wait(now, Some(now + 2 * MAX_WAIT)), Some(now + MAX_WAIT));
        assert!(!Waiter::default().wait(Some(now)));
    }
}
