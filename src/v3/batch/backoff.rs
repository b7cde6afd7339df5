//! Learns when calls had better go alone. A batch that etcd refuses is wasted, because its calls are then sent again.

use std::collections::VecDeque;
use std::time::Duration;

use super::queue::Candidate;
use crate::cluster::retry::Cause;
use crate::common::error::Error;
use crate::types::kv::response::{KvResponse, Responder};
use crate::v3::kv::KeyCall;
use crate::v3::sizer::Sizer;

/// After a batch has failed, this many times its calls go alone. The factor doubles with each further failure, so that a
/// server without transactions gets hardly any.
const FIRST_PAUSE_FACTOR: usize = 8;
const MAX_DOUBLINGS: u32 = 7;

const MAX_UNBATCHABLE_KEYS: usize = 64;

/// A key with a larger value is read alone.
pub const LARGE_VALUE: usize = 32 << 10;

/// The calls of a batch wait for a third of this for a large value of one of them. Then it is cheaper to send them again.
const TIME_OF_BATCH: Duration = Duration::from_millis(600);

pub struct BatchBackoff {
    /// The calls that go alone before the next batch.
    pause: usize,
    doublings: u32,
    /// The calls that were refused when they last went alone, or whose last response was large. Oldest first.
    unbatchable_keys: VecDeque<(KeyCall, u64)>,
    /// For gets.
    sizer: Sizer,
    /// Who has answered the last batch.
    pub responder: Responder,
}

impl Default for BatchBackoff {
    fn default() -> BatchBackoff {
        let (pause, doublings, unbatchable_keys, responder) = Default::default();
        BatchBackoff { pause, doublings, unbatchable_keys, sizer: Sizer::for_batches(TIME_OF_BATCH), responder }
    }
}

impl BatchBackoff {
    /// Counts a call, and returns whether it may share a request.
    pub fn admits(&mut self, call: &Candidate<'_>) -> bool {
        let is_paused = self.pause > 0;
        self.pause = self.pause.saturating_sub(1);
        !is_paused && self.find_unbatchable(call).is_none()
    }

    pub fn max_calls(&self, kind: KeyCall) -> usize {
        if kind.is_write() { usize::MAX } else { self.sizer.keys().try_into().unwrap_or(usize::MAX) }
    }

    /// A larger response would hold up the small calls among those of a batch.
    pub fn max_response(&self) -> usize {
        self.sizer.carried_bytes().max(self.sizer.oversize()).try_into().unwrap_or(usize::MAX)
    }

    pub fn on_answered_batch(&mut self, kind: KeyCall, response: &KvResponse, elapsed: Duration) {
        (self.doublings, self.responder) = (0, response.responder);
        if !kind.is_write() {
            self.sizer.record(response.root.parts.len() as u64, response.buffer.len());
            self.sizer.record_speed(response.buffer.len(), elapsed);
        }
    }

    pub fn on_failed_batch(&mut self, calls: usize) {
        self.pause = self.pause.max((calls * FIRST_PAUSE_FACTOR) << self.doublings);
        self.doublings = MAX_DOUBLINGS.min(self.doublings + 1);
    }

    pub fn on_lone_call(&mut self, call: &Candidate<'_>, result: Result<usize, &Error>, elapsed: Duration) {
        let is_unbatchable = match result {
            Ok(bytes) => {
                if !call.kind.is_write() {
                    self.sizer.record_speed(bytes, elapsed);
                    if bytes <= LARGE_VALUE {
                        self.sizer.record(1, bytes);
                    }
                }
                bytes > LARGE_VALUE
            }
            Err(error) if Cause::of(error) == Cause::Refused => true,
            Err(_) => return,
        };
        self.set_unbatchable(call, is_unbatchable);
    }

    pub fn set_unbatchable(&mut self, call: &Candidate<'_>, is_unbatchable: bool) {
        if let Some(position) = self.find_unbatchable(call) {
            self.unbatchable_keys.remove(position);
        }
        if is_unbatchable {
            if self.unbatchable_keys.len() == MAX_UNBATCHABLE_KEYS {
                self.unbatchable_keys.pop_front();
            }
            self.unbatchable_keys.push_back((call.kind, call.key_hash()));
        }
    }

    fn find_unbatchable(&self, call: &Candidate<'_>) -> Option<usize> {
        // Nearly every call can skip the hash.
        self.unbatchable_keys.front()?;
        let wanted = (call.kind, call.key_hash());
        self.unbatchable_keys.iter().position(|key| *key == wanted)
    }
}
