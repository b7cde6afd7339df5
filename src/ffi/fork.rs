//! Keeps forks and name lookups apart. The C library holds locks during a lookup, and nobody could release them in a
//! child that is forked then. The program cannot see to this itself, because it does not know our threads.
//!
//! Every wait has a limit. The state is in atomics, because a fork may come from a signal handler.

use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64};
use std::time::Duration;

use super::uptime;

/// The time from the start of a lookup in which forks wait for it. One that takes longer is most likely waiting for a
/// name server, and holds no lock meanwhile.
const LOOKUP_MS: u64 = 250;
/// The time from the end of a lookup in which forks still wait. glibc takes the resolver's lock once more as the thread
/// exits, when none of our code runs any longer.
const THREAD_EXIT_MS: u64 = 2;
/// The longest that a lookup waits for forks, which may follow each other without a gap.
const FORK_MS: u64 = 2 * LOOKUP_MS;
/// The time between two looks at the counters.
const PAUSE: Duration = Duration::from_micros(500);

static HAS_HANDLERS: AtomicBool = AtomicBool::new(false);
/// Each side counts itself before it reads the other's count, so at least one of them sees the other.
static FORKS: AtomicU32 = AtomicU32::new(0);
static LOOKUPS: AtomicU32 = AtomicU32::new(0);
/// The uptime in milliseconds at which the latest lookup has started.
static STARTED_AT: AtomicU64 = AtomicU64::new(0);
/// The uptime in milliseconds at which the latest lookup has ended.
static ENDED_AT: AtomicU64 = AtomicU64::new(0);

/// Makes forks wait until it is dropped, but only briefly.
pub struct RunningLookup(());

impl RunningLookup {
    /// Waits for forks that have begun.
    pub fn start() -> RunningLookup {
        install_handlers();
        let limit = now_ms() + FORK_MS;
        loop {
            while FORKS.load(SeqCst) > 0 && now_ms() < limit {
                std::thread::sleep(PAUSE);
            }
            STARTED_AT.fetch_max(now_ms(), SeqCst);
            LOOKUPS.fetch_add(1, SeqCst);
            if FORKS.load(SeqCst) == 0 || now_ms() >= limit {
                return RunningLookup(());
            }
            LOOKUPS.fetch_sub(1, SeqCst);
        }
    }
}

impl Drop for RunningLookup {
    fn drop(&mut self) {
        ENDED_AT.fetch_max(now_ms(), SeqCst);
        LOOKUPS.fetch_sub(1, SeqCst);
    }
}

/// Threads that race may each install them, which does no harm. `Once` would block a child that is forked meanwhile.
fn install_handlers() {
    if HAS_HANDLERS.load(SeqCst) {
        return;
    }
    // SAFETY: the handlers take no lock and do not allocate. The shared library is never unloaded, and the C library
    // removes the handlers of a plug-in that it unloads.
    if unsafe { libc::pthread_atfork(Some(before_fork), Some(in_parent), Some(in_child)) } == 0 {
        HAS_HANDLERS.store(true, SeqCst);
    }
}

extern "C" fn before_fork() {
    FORKS.fetch_add(1, SeqCst);
    let limit = now_ms() + LOOKUP_MS;
    while may_hold_a_lock() && now_ms() < limit {
        std::thread::sleep(PAUSE);
    }
}

extern "C" fn in_parent() {
    FORKS.fetch_sub(1, SeqCst);
}

/// The threads that were counted do not exist here.
extern "C" fn in_child() {
    FORKS.store(0, SeqCst);
    LOOKUPS.store(0, SeqCst);
}

fn may_hold_a_lock() -> bool {
    if LOOKUPS.load(SeqCst) > 0 && now_ms() < STARTED_AT.load(SeqCst) + LOOKUP_MS {
        return true;
    }
    now_ms() < ENDED_AT.load(SeqCst) + THREAD_EXIT_MS
}

fn now_ms() -> u64 {
    u64::try_from(uptime::now().as_millis()).unwrap_or(0)
}
