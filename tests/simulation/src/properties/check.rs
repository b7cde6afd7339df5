//! What can be violated, and what the header excepts.

use std::fmt;

macro_rules! checks {
    ($($name:ident = $property:literal $text:literal;)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Check { $($name),* }

        impl fmt::Display for Check {
            fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
                out.write_str(match self { $(Check::$name => concat!($property, ": ", $text)),* })
            }
        }
    };
}

checks! {
    KvHistory = "calls" "those of the v3 API are not linearizable, or an outcome is untrue";
    KeysHistory = "calls" "those of the keys API are not linearizable, or an outcome is untrue";
    Outcome = "calls" "the store does not have what a call has reported, or has more";
    Content = "calls" "a scan, a serializable get or a lock's holder differs from the store at its revision";
    UnexplainedError = "calls" "no fault explains an error";
    LostUpdate = "calls" "a counter differs from the number of its updates, or one has an untrue result";

    NeedlessDoubt = "receipts" "a write may have been applied, although a quorum was in reach";

    KeyIsLost = "shared keys" "a key is gone without a delete, before its TTL has passed";
    KeyLingers = "shared keys" "a key has outlasted its TTL or a later write";
    UntrueTtl = "shared keys" "a TTL is untrue, or is guessed without need";
    InOrderNames = "shared keys" "in-order names are not unique, or do not rise with their commits";
    ClientStarves = "shared keys" "a call has failed in a healthy cluster";
    LeasesPileUp = "shared keys" "the number of leases grows with finished work";

    Events = "watches" "an event is lost, doubled, out of order or wrong";
    Progress = "watches" "a watcher's revision has passed an event that it has not delivered";
    State = "watches" "a watcher's state differs from the store";
    FalseLoss = "watches" "a watcher has given up on history that is still there";

    TwoHolders = "locks" "a lock has two holders";
    StaleWrite = "locks" "a fenced write of a former holder is in the store";

    ToldTooLate = "sessions" "a lease has expired while its holder counts on it";
    LossUnnoticed = "sessions" "a holder has not noticed that its key is gone";
    NeedlessLoss = "sessions" "a lock or a key that is kept alive was lost while nothing was wrong";

    MirrorContent = "mirrors" "the content differs from the store at the mirror's revision";
    MirrorAge = "mirrors" "the age is too low";
    MirrorWait = "mirrors" "a wait has ended before the mirror had what was asked for";

    PastDeadline = "return" "a call has outlasted its deadline or cancellation";
    NeverReturns = "return" "a call waits without end";
    MissedChange = "return" "a call has gone on waiting for a change that has happened";
    Spins = "return" "tasks wake each other without end";
    Panics = "return" "the run has panicked";

    Unavailable = "availability" "a call has failed, although a member with a quorum was in reach";
    SessionEnds = "availability" "a lock was lost, although a member with a quorum was in reach";
    WatcherStalls = "availability" "a watcher stands still, although a member with a quorum is in reach";
    WatcherBehind = "recovery" "a watcher does not catch up";
    MirrorBehind = "recovery" "a mirror does not become current";
    ScanStuck = "recovery" "a scan does not end";
    RegistrationWrong = "recovery" "the store does not follow a registration";
    EntryLeft = "recovery" "an entry without a holder stays in the lock's queue";
    LockRefused = "recovery" "a free lock cannot be taken";
    CallsFail = "recovery" "a client's calls keep failing";
    NeedlessFailure = "recovery" "a call has failed while nothing was wrong";
    ReadTimesOut = "recovery" "a read has used up a long deadline while nothing was wrong";

    OpenConnections = "cost" "too many connections are open at once";
    Connects = "cost" "too many connections are tried";
    Requests = "cost" "too many requests";
    Logins = "cost" "too many logins";
    Bytes = "cost" "too many bytes";
}

/// A case in which the header, or the guide that it refers to, promises less.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exception {
    /// A lock has two holders for a moment after its lease was revoked or its key deleted.
    LockWasTakenAway,
    /// The same after a restore or a rebuild, which is no time that runs out either.
    LockOfReplacedCluster,
    /// A watcher without a state cannot notice a cluster of the same id that has passed its revision, unless that lacks
    /// its last event.
    WatcherOfReplacedCluster,
    /// A mirror takes a history with the same id, equally many keys and the same last put for its own.
    HistoriesLookAlike,
    /// Until its stream has noticed the break, a mirror takes a new cluster at the same revision for its own.
    RevisionsLookAlike,
    /// A saved revision does not say which cluster it belongs to, so the program starts over.
    RevisionOfReplacedCluster,
    /// The pages of a scan can come from two clusters. It fails if that leaves it with too few keys.
    ScanOfReplacedCluster,
    /// A call that runs while the cluster is replaced can belong to either history. Of the keys API, no later call is
    /// checked for linearizability either.
    CallOfReplacedCluster,
    /// etcd has no previous value after a compaction.
    PreviousValueWasCompacted,
    /// An old etcd erases the deletes of the revision at which it compacts. A watcher starts there all the same, and
    /// one without a state also resumes there, if that revision also put a watched key.
    DeleteBesidePutWasErased,
    /// One request gets two new tokens at most.
    TokenHasExpiredThrice,
    /// A call names an address from a sync, and another cluster is there, which must not see the password.
    NamedServerIsOfAnotherCluster,
    /// A key or a session is kept alive only if its TTL leaves time for renewals on new connections.
    TtlIsTooShortForLink,
    /// A receipt has expired or was revoked, or the cluster was replaced.
    ReceiptWasGone,
    /// A write with a receipt was cancelled, or had a short deadline. No network can call back what it has taken.
    WriteWasInterrupted,
    /// A write with a receipt had no member with a quorum in reach, and only such a member can tell its outcome.
    QuorumWasOutOfReach,
    /// A write without a receipt was sent to a member that failed. etcd has no id by which a copy would be harmless.
    WriteWasInFlight,
    /// A new client knows no address without a name server, and cannot tell a stray member that is alone from its cluster.
    NewClientHasNoWay,
    /// A replaced cluster holds the first write of an idle client for its token, if it has kept its id or is not asked for it.
    TokenWasHeld,
    /// An update has lost to other writers until its deadline.
    UpdateWasOutrun,
    /// The change of a directory's TTL has lost to writers inside it. The checker of shared keys requires that there were some.
    DirectoryWasBusy,
    /// The response to a transaction was lost, and it has read a range between two of its own writes to that range.
    NoRevisionShowsTheRead,
}
