//! The seams through which `tests/simulation` replaces the clock, the threads, the network and chance. Without the
//! feature `test-simulation`, `current` is always None, and the compiler removes every seam.
#![cfg_attr(not(feature = "test-simulation"), allow(dead_code))]

use std::fmt::Debug;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::{Duration, Instant, SystemTime};

use tokio::io::{AsyncRead, AsyncWrite};

pub type Task<T = ()> = Pin<Box<dyn Future<Output = T> + Send>>;

/// The operating system of the simulated process that is running on this thread.
pub trait Simulation {
    /// Stops during a suspend.
    fn now(&self) -> Instant;

    /// Keeps running during a suspend.
    fn uptime(&self) -> Duration;

    fn wall_time(&self) -> SystemTime;

    fn random(&self) -> u64;

    fn timer(&self, at: Instant) -> Pin<Box<dyn Timer>>;

    /// Starts a thread with a runtime. The tasks of that runtime are dropped when `main` ends.
    fn start_runtime(&self, main: Task);

    /// Starts a task on the runtime of the current task.
    fn spawn(&self, task: Task);

    /// Blocks the calling thread until `poll` is ready, but not past `until`.
    fn block(&self, poll: &mut dyn FnMut(&mut Context<'_>) -> Poll<()>, until: Option<Instant>);

    /// Blocks the calling thread while `condition` holds, but not past `until`. It needs no wakeup.
    fn wait_while(&self, condition: &mut dyn FnMut() -> bool, until: Option<Instant>);

    fn resolve(&self, host: &str, port: u16) -> io::Result<Vec<SocketAddr>>;

    fn connect(&self, address: SocketAddr) -> Task<io::Result<Box<dyn Socket>>>;

    fn reach(&self, branch: Branch);

    /// Divides the waits that would otherwise outlast the faults of a run.
    fn hurry(&self) -> u32;
}

pub trait Timer: Future<Output = ()> + Debug + Send + Sync {}

pub trait Socket: AsyncRead + AsyncWrite + Unpin + Send + Sync {
    /// Like `recv` with `MSG_PEEK | MSG_DONTWAIT`.
    fn peek(&self) -> io::Result<usize>;
    /// Like the ioctl `SIOCOUTQ`.
    fn unacknowledged(&self) -> usize;
}

#[cfg(not(feature = "test-simulation"))]
#[inline(always)]
pub fn current() -> Option<&'static dyn Simulation> {
    None
}

#[cfg(feature = "test-simulation")]
thread_local! {
    /// The simulation that runs on this thread.
    pub static CURRENT: std::cell::Cell<Option<&'static dyn Simulation>> = const { std::cell::Cell::new(None) };
}

#[cfg(feature = "test-simulation")]
pub fn current() -> Option<&'static dyn Simulation> {
    CURRENT.get()
}

/// Marks a rare branch, so that a search can report those that it never reached.
#[inline(always)]
pub fn reach(branch: Branch) {
    if let Some(simulation) = current() {
        simulation.reach(branch);
    }
}

macro_rules! branches {
    ($($name:ident),* $(,)?) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Branch { $($name),* }

        #[cfg(feature = "test-simulation")]
        impl Branch {
            pub const ALL: &[Branch] = &[$(Branch::$name),*];
        }
    };
}

branches! {
    CallIsHedged,
    CallIsResentToSlowMember,
    UnsentWriteMovesOn,
    SilentMemberIsGivenUp,
    UntakenRequestIsResent,
    ReadIsResentAfterElection,
    ReadIsResentToProxy,
    CallTriesOtherAddress,
    CallGoesBack,
    TransferExtendsShare,
    KnownAddressesAreUsed,
    StreamLeavesAtGoAway,
    StreamIsOutdated,
    ClientReturnsToFirstChoice,
    CheckTakesOtherConnection,
    SilentConnectionIsGivenUp,
    OtherClusterIsLeftAlone,
    OtherClusterIsFollowed,
    StallIsDetected,
    TokenIsRenewed,
    TokenIsOfFormerCluster,
    LoginIsOverdue,
    LoginPausesAfterRefusal,
    PartShrinks,
    WatchStreamIsSilent,
    WatchMemberIsDistrusted,
    WatchLoginIsOutdated,
    WatchIsRestartedFromNow,
    WatchSkipsHistory,
    WatchMessageIsSkipped,
    WatchHasFragments,
    WatcherIsTooSlow,
    WatchHistoryIsCompacted,
    WatchFindsErasedDeletes,
    WatchFindsFutureRevision,
    WatchFindsOtherCluster,
    WatchFindsOtherHistory,
    WatchMissesLastEvent,
    MirrorIsConfirmedByComparison,
    MirrorIsAheadOfItsWatch,
    RenewalRacesMembers,
    RenewalIsOfFormerTerm,
    GrantFindsItsOwnLease,
    OverwriteFindsItsCopy,
    LockEntryMayArriveLate,
    LockEntryIsTakenOver,
    LockEntryIsRestored,
    RegistrationLosesItsLease,
    ResponseIsRebuilt,
    ReceiptShowsOtherWrite,
    ReceiptIsLost,
    ReceiptIsReadFromHistory,
    WriteIsSettled,
    UpdateMeetsConflict,
    UpdatesAreCombined,
    UpdateFindsOtherHistory,
    ReadsAreCombined,
    WritesAreCombined,
    BatchIsDissolved,
    CallLeavesItsBatch,
}
