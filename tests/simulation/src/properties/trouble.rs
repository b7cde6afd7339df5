//! When there were faults. While all is calm, a client is held to more than safety.

use std::cell::RefCell;
use std::time::Duration;

use crate::machine;
use crate::schedule::{Fault, Kind};

/// So long after the last fault, a client has noticed all that it did: a watch within its idle timeout, and a session
/// by its next renewal.
const SETTLING: Duration = Duration::from_secs(15);

#[derive(Default)]
pub struct Trouble(RefCell<State>);

#[derive(Default)]
struct State {
    begun: u64,
    active: usize,
    /// When the active faults began, or the last one healed.
    changed_at: Duration,
    /// Of the periods that have ended.
    total: Duration,
    has_silent_connections: bool,
    /// When a link last became slower, and its round trip.
    slowed: (Duration, Duration),
}

/// One period without faults.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Calm(u64);

/// A client has to work as ever under these.
fn is_harmless(fault: &Fault) -> bool {
    matches!((fault.kind, fault.for_ms), (Kind::Lull, _) | (Kind::Latency { .. }, None))
}

impl Trouble {
    pub fn begin(&self, fault: &Fault) {
        let state = &mut *self.0.borrow_mut();
        if let Kind::Latency { round_trip_ms, .. } = fault.kind {
            state.slowed = (machine::now(), Duration::from_millis(round_trip_ms));
        }
        if !is_harmless(fault) {
            state.changed_at = if state.active == 0 { machine::now() } else { state.changed_at };
            (state.begun, state.active) = (state.begun + 1, state.active + 1);
            state.has_silent_connections |= matches!(fault.kind, Kind::Silence { .. });
        }
    }

    pub fn end(&self, fault: &Fault) {
        let state = &mut *self.0.borrow_mut();
        if !is_harmless(fault) {
            state.active -= 1;
            if state.active == 0 {
                state.total += machine::now() - std::mem::replace(&mut state.changed_at, machine::now());
            }
        }
    }

    pub fn calm(&self) -> Option<Calm> {
        let state = self.0.borrow();
        let has_settled = state.begun == 0 || machine::now() >= state.changed_at + SETTLING;
        (state.active == 0 && has_settled).then_some(Calm(state.begun))
    }

    /// Whether it was calm when `calm` returned this, and has been ever since.
    pub fn has_stayed(&self, calm: Option<Calm>) -> bool {
        calm.is_some() && calm == self.calm()
    }

    /// An idle one fails the next call that uses it, however late that is.
    pub fn has_silent_connections(&self) -> bool {
        self.0.borrow().has_silent_connections
    }

    /// The round trip of a link that has become slower within this time, or else zero.
    pub fn new_round_trip(&self, within: Duration) -> Duration {
        let (slowed_at, round_trip) = self.0.borrow().slowed;
        if machine::now() < slowed_at + within { round_trip } else { Duration::ZERO }
    }

    pub fn faults(&self) -> u64 {
        self.0.borrow().begun
    }

    /// For how long there has been any fault.
    pub fn duration(&self) -> Duration {
        let state = self.0.borrow();
        state.total + if state.active > 0 { machine::now() - state.changed_at } else { Duration::ZERO }
    }
}
