//! Holds a thread in a signal handler, and tells what a thread waits for.

use std::ffi::c_void;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, ptr, thread};

use etcd_test_support::waiting::CEILING;

static MUST_STAY: AtomicBool = AtomicBool::new(false);
static STAYS_IN_A_WAIT: AtomicBool = AtomicBool::new(false);
static IS_IN_HANDLER: AtomicBool = AtomicBool::new(false);
static HANDLED: AtomicUsize = AtomicUsize::new(0);

/// Returns whether the condition came true in time. It takes no lock and does not allocate.
pub(super) fn holds_within(limit: Duration, condition: impl Fn() -> bool) -> bool {
    let started = Instant::now();
    while !condition() && started.elapsed() < limit {
        thread::sleep(Duration::from_millis(1));
    }
    condition()
}

/// When a thread is stopped.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Moment {
    /// At any other moment. A thread mostly waits, so that few signals would find it there by chance.
    AtWork,
    /// While it sleeps until a socket is ready or it is woken.
    InAWait,
}

#[derive(Default)]
pub(super) struct Thread(OnceLock<(libc::pthread_t, libc::pid_t)>);

impl Thread {
    pub(super) fn choose_this_one(&self) {
        // SAFETY: they have no conditions.
        self.0.get_or_init(|| unsafe { (libc::pthread_self(), libc::gettid()) });
    }

    /// One thread of the process is stopped at a time.
    pub(super) fn while_stopped<T>(&self, moment: Moment, work: impl FnOnce() -> T) -> T {
        static EXCLUSIVE: Mutex<()> = Mutex::new(());
        let _exclusive = EXCLUSIVE.lock().unwrap_or_else(PoisonError::into_inner);
        install_handler();
        STAYS_IN_A_WAIT.store(moment == Moment::InAWait, SeqCst);
        MUST_STAY.store(true, SeqCst);
        assert!(
            holds_within(CEILING, || IS_IN_HANDLER.load(SeqCst) || self.try_to_stop()),
            "no signal came at such a moment"
        );
        let result = work();
        MUST_STAY.store(false, SeqCst);
        assert!(holds_within(CEILING, || !IS_IN_HANDLER.load(SeqCst)), "the thread continues");
        result
    }

    fn try_to_stop(&self) -> bool {
        let handled = HANDLED.load(SeqCst);
        // SAFETY: the tests let the thread end only afterwards.
        assert_eq!(unsafe { libc::pthread_kill(self.0.wait().0, libc::SIGUSR1) }, 0);
        assert!(holds_within(CEILING, || HANDLED.load(SeqCst) > handled), "the signal arrives");
        IS_IN_HANDLER.load(SeqCst)
    }

    /// Whether it sleeps on a futex without a timeout. A call that waits for its response always has one.
    pub(super) fn waits_for_a_lock(&self) -> bool {
        let call = fs::read_to_string(format!("/proc/self/task/{}/syscall", self.0.wait().1)).expect("the thread");
        let [number, _word, _operation, _value, timeout, ..] = call.split(' ').collect::<Vec<_>>()[..] else {
            return false;
        };
        number == libc::SYS_futex.to_string() && timeout == "0x0"
    }
}

fn install_handler() {
    // SAFETY: a zeroed action is valid, the handler only sleeps and uses atomics, and no other test uses this signal.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        action.sa_sigaction = stay as extern "C" fn(_, _, _) as libc::sighandler_t;
        action.sa_flags = libc::SA_SIGINFO | libc::SA_RESTART;
        assert_eq!(libc::sigaction(libc::SIGUSR1, &raw const action, ptr::null_mut()), 0);
    }
}

extern "C" fn stay(_: i32, _: *mut libc::siginfo_t, context: *mut c_void) {
    // SAFETY: with SA_SIGINFO, the kernel passes the registers of the interrupted thread.
    let registers = unsafe { &(*context.cast::<libc::ucontext_t>()).uc_mcontext };
    #[cfg(target_arch = "x86_64")]
    let result = registers.gregs[libc::REG_RAX as usize];
    #[cfg(target_arch = "aarch64")]
    let result = registers.regs[0].cast_signed();
    // A wait with a timeout ends with EINTR, and one for a lock is restarted.
    let stays = STAYS_IN_A_WAIT.load(SeqCst) == (result == -i64::from(libc::EINTR));
    IS_IN_HANDLER.store(stays, SeqCst);
    HANDLED.fetch_add(1, SeqCst);
    holds_within(Duration::from_secs(10), || !stays || !MUST_STAY.load(SeqCst));
    IS_IN_HANDLER.store(false, SeqCst);
}
