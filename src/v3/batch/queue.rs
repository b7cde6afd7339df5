//! Decides whether a call goes at once or joins a batch, and when that batch leaves.
//!
//! Calls wait only in a crowd: while several others of their kind are under way, the last of which has just left. Their
//! batch leaves when those have returned, or take longer than `latency.rs` allows. So its size follows the load.
//!
//! Callers often make their next call at once. So those of an answered batch count as a crowd if several of them come back
//! together, and their batch gives the rest a moment. They would otherwise form groups that take turns.

use std::hash::{DefaultHasher, Hasher};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::backoff::{BatchBackoff, LARGE_VALUE};
use super::latency::Latency;
use super::load::Load;
use super::seats::{Batch, Seat};
use crate::common::error::{Error, Result};
use crate::common::mutex::{Mutex, MutexGuard};
use crate::rt::clock;
use crate::rt::context::Context;
use crate::types::kv::response::{KvResponse, Responder};
use crate::v3::Api;
use crate::v3::kv::{Footprint, KeyCall, KvRequest};

/// Fewer calls gain more from being sent side by side than from sharing a request.
const MIN_CROWD: usize = 2;

/// The callers of a batch are expected back for this many times as long as its request has taken.
const REQUEST_TIMES_FOR_RETURN: u32 = 3;

/// A call waits only if it has this many times the longest wait left.
const MIN_DELAYS_LEFT: u32 = 8;

/// A call that may share a request.
pub struct Candidate<'a> {
    pub request: &'a KvRequest,
    pub kind: KeyCall,
    /// Set for a transaction.
    pub footprint: Option<Arc<Footprint>>,
    pub context: Option<&'a Context>,
    pub deadline: Option<Instant>,
}

impl Candidate<'_> {
    pub fn load(&self) -> Load {
        Load::of(self.request, self.footprint.as_deref())
    }

    /// Of its key, or of the keys that its transaction writes.
    pub fn key_hash(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        match &self.footprint {
            Some(footprint) => footprint.written().for_each(|key| hasher.write(key)),
            None => hasher.write(self.request.key()),
        }
        hasher.finish()
    }
}

#[derive(Default)]
pub struct Batches(Mutex<State>);

#[derive(Default)]
struct State {
    lines: Vec<Line>,
    backoff: BatchBackoff,
}

/// The kind of the calls, and whether their keys lie in the namespace.
type LineId = (KeyCall, bool);

/// The calls that can share a request.
struct Line {
    id: LineId,
    /// Those that wait, and those that are under way.
    calls: usize,
    /// How many callers of the last answered batch may still come back, and until when.
    expected: usize,
    expected_until: Instant,
    last_departure: Instant,
    latency: Latency,
    open: Vec<Open>,
}

/// A batch that calls can join.
struct Open {
    batch: Arc<Batch>,
    /// The logarithm of the time that its calls have left. A request moves to another endpoint after a share of the latest
    /// deadline, which would be too late for a much earlier one.
    deadline_bucket: u32,
    /// Other calls may leave all the time, which must not put this off.
    leaves_by: Instant,
    /// Whether it was opened to wait for calls that were under way.
    follows_crowd: bool,
}

/// Counts a call in its line until it is dropped.
pub struct Ticket<'a> {
    /// None once it is returned.
    batches: Option<&'a Batches>,
    line: usize,
}

impl Batches {
    /// A call without a seat goes alone.
    pub(super) fn enter<'a>(
        self: &'a Arc<Self>,
        api: &Api,
        call: &Candidate<'_>,
        now: Instant,
    ) -> (Ticket<'a>, Option<Seat>) {
        let mut state = self.0.lock();
        let number = state.find_line((call.kind, call.request.has_namespace), now);
        let State { lines, backoff } = &mut *state;
        let seat = lines.get_mut(number).and_then(|line| {
            let seat = line.join(self, api, number, call, backoff, now);
            line.calls += 1;
            line.expected = line.expected.saturating_sub(1);
            if seat.is_none() {
                line.last_departure = now;
            }
            seat
        });
        (Ticket { batches: Some(self), line: number }, seat)
    }

    /// Closes a batch to further calls, or else returns when it leaves at the latest.
    pub(super) fn close_if_due(&self, batch: &Arc<Batch>, now: Instant) -> Result<(), Instant> {
        let mut state = self.0.lock();
        let Some(line) = state.lines.get_mut(batch.line) else { return Ok(()) };
        let Some((position, open)) = line.open.iter().enumerate().find(|(_, open)| Arc::ptr_eq(&open.batch, batch))
        else {
            return Ok(());
        };
        if now < open.leaves_by && line.is_crowded() {
            return Err(open.leaves_by);
        }
        let has_crowd = open.follows_crowd || batch.len() > MIN_CROWD;
        if now < open.leaves_by && line.expected_at(now) > 0 && has_crowd {
            return Err(open.leaves_by.min(line.expected_until));
        }
        line.close(position, now);
        Ok(())
    }

    pub(super) fn on_answered_batch(&self, line: usize, calls: usize, response: &KvResponse, sent_at: Instant) {
        let State { lines, backoff } = &mut *self.0.lock();
        let Some(line) = lines.get_mut(line) else { return };
        let time = clock::since(sent_at);
        line.latency.record(time);
        line.expected = calls;
        line.expected_until = clock::now() + REQUEST_TIMES_FOR_RETURN * time;
        backoff.on_answered_batch(line.id.0, response, time);
    }

    pub(super) fn max_response(&self) -> usize {
        self.0.lock().backoff.max_response()
    }

    pub(super) fn on_failed_batch(&self, calls: usize) {
        self.0.lock().backoff.on_failed_batch(calls);
    }
}

impl State {
    fn find_line(&mut self, id: LineId, now: Instant) -> usize {
        self.lines.iter().position(|line| line.id == id).unwrap_or_else(|| {
            self.lines.push(Line {
                id,
                calls: 0,
                expected: 0,
                expected_until: now,
                last_departure: now,
                latency: Latency::default(),
                open: Vec::new(),
            });
            self.lines.len() - 1
        })
    }
}

impl Line {
    /// Returns None if the call goes alone.
    fn join(
        &mut self,
        batches: &Arc<Batches>,
        api: &Api,
        number: usize,
        call: &Candidate<'_>,
        backoff: &mut BatchBackoff,
        now: Instant,
    ) -> Option<Seat> {
        let is_crowded = self.is_crowded();
        // Its task runs after the calls that have come with this one, and ends it at once unless they are a crowd.
        let may_open = is_crowded || self.expected_at(now) > MIN_CROWD;
        if !backoff.admits(call) || (!may_open && self.open.is_empty()) {
            return None;
        }
        let delay = self.latency.delay();
        let left = call.deadline.map_or(Duration::MAX, |deadline| deadline.saturating_duration_since(now));
        let mut room = api.state.server_limits.room(api.cluster(), call.kind.is_write());
        room.operations = room.operations.min(backoff.max_calls(call.kind));
        let load = call.load();
        if left < MIN_DELAYS_LEFT * delay || !load.has_room_for(load, &room) {
            return None;
        }
        let deadline_bucket = left.as_millis().ilog2();
        let leaves_by = if is_crowded { self.last_departure + delay } else { now + delay };
        let position = match self.open.iter().position(|open| open.deadline_bucket == deadline_bucket) {
            Some(position) => position,
            None if !may_open || now >= leaves_by => return None,
            None => {
                let batch = Batch::start(batches, api, call, number);
                self.open.push(Open { batch, deadline_bucket, leaves_by, follows_crowd: is_crowded });
                self.open.len() - 1
            }
        };
        let open = self.open.get(position)?;
        let (seat, total) = open.batch.join(call, &room)?;
        let is_last = match self.expected_at(now) {
            0 => !is_crowded,
            expected => expected == 1,
        };
        if is_last || now >= open.leaves_by || !total.has_room_for(load, &room) {
            open.batch.wake();
            self.close(position, now);
        }
        Some(seat)
    }

    fn expected_at(&self, now: Instant) -> usize {
        if now < self.expected_until { self.expected } else { 0 }
    }

    fn is_crowded(&self) -> bool {
        let waiting: usize = self.open.iter().map(|open| open.batch.len()).sum();
        self.calls >= MIN_CROWD + waiting
    }

    fn close(&mut self, position: usize, now: Instant) {
        self.open.swap_remove(position);
        self.last_departure = now;
    }
}

impl Ticket<'_> {
    /// Learns from the size of the call's part of a batch.
    pub fn record_part(&self, call: &Candidate<'_>, bytes: usize) {
        if let Some(batches) = self.batches.filter(|_| bytes > LARGE_VALUE) {
            batches.0.lock().backoff.set_unbatchable(call, true);
        }
    }

    /// See `Turn::end_alone`.
    pub fn finish(mut self, call: &Candidate<'_>, result: Result<usize, &Error>, sent_at: Instant) -> Responder {
        let Some(batches) = self.batches.take() else { return Responder::default() };
        let time = clock::since(sent_at);
        let mut state = batches.0.lock();
        if let Some(line) = state.lines.get_mut(self.line).filter(|_| result.is_ok()) {
            line.latency.record(time);
        }
        state.backoff.on_lone_call(call, result, time);
        let responder = state.backoff.responder;
        leave_line(state, self.line);
        responder
    }
}

impl Drop for Ticket<'_> {
    fn drop(&mut self) {
        if let Some(batches) = self.batches {
            leave_line(batches.0.lock(), self.line);
        }
    }
}

fn leave_line(mut state: MutexGuard<'_, State>, number: usize) {
    let Some(line) = state.lines.get_mut(number) else { return };
    line.calls -= 1;
    line.open.retain(|open| open.batch.len() > 0);
    if !line.open.is_empty() && !line.is_crowded() {
        for open in &line.open {
            open.batch.wake();
        }
    }
}
