//! Counts for how long a server has owed a response and sent nothing.

use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use super::State;
use crate::net::deadline::MAX_WAIT;
use crate::net::grpc::upload::Upload;
use crate::rt::clock;
use crate::rt::clock::Sleep;

/// Silence is counted in ticks, so that a stall of this process counts as one at most.
const TICK: Duration = Duration::from_millis(2500);

/// etcd closes a connection whose PINGs are less than 5 s apart (`--grpc-keepalive-min-time`).
const TICKS_BEFORE_PING: u64 = 2;
const TICKS_IN_ALL: u64 = 4;

/// The least time for which a connection may be silent.
pub const SILENCE_LIMIT: Duration = TICK.saturating_mul(TICKS_IN_ALL as u32);

/// A PING waits behind what was written before it, so each such amount earns another tick.
const UPLOAD_PER_TICK: u64 = 64 << 10;

/// A server goes on with a costly request whose connection is gone, so a repeat would only add to its overload.
const TICKS_FOR_COSTLY: u64 = (MAX_WAIT.as_millis() / TICK.as_millis()) as u64;

pub(super) enum Verdict {
    Ping,
    GiveUp,
}

#[derive(Default)]
pub(super) struct Watchdog {
    timer: Option<Sleep>,
    /// The ticks since bytes arrived. The first of them may have come at once.
    ticks: u64,
}

impl Watchdog {
    /// Records that bytes have arrived.
    pub fn reset(&mut self) {
        self.ticks = 0;
    }

    /// Call this while a response is owed, after a read has found nothing.
    pub fn poll(&mut self, state: &State, context: &mut Context<'_>) -> Poll<Verdict> {
        loop {
            let now = clock::now();
            let timer = self.timer.get_or_insert_with(|| clock::sleep_until(now + TICK));
            // A timer that has expired while nothing was owed would report a stall if it were polled.
            if now < timer.at() {
                ready!(Pin::new(timer).poll(context));
            }
            self.timer = None;
            let whole_ticks = self.ticks;
            self.ticks += 1;
            if whole_ticks == TICKS_BEFORE_PING {
                return Poll::Ready(Verdict::Ping);
            }
            if whole_ticks > TICKS_BEFORE_PING && whole_ticks >= ticks_allowed(state) {
                return Poll::Ready(Verdict::GiveUp);
            }
        }
    }
}

fn ticks_allowed(state: &State) -> u64 {
    let uploaded: u64 = state.uploads.iter().map(Upload::taken).sum();
    uploaded / UPLOAD_PER_TICK + if state.costly_calls > 0 { TICKS_FOR_COSTLY } else { TICKS_IN_ALL }
}
