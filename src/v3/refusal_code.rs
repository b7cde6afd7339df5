//! Every refusal that etcd can send: its text, its gRPC codes, its kind, the number that names it in every version, and
//! the advice for it.

use crate::cluster::retry::TOO_MANY_REQUESTS;
use crate::common::error::Error;
use crate::net::grpc::status::{Code, Refusal};

/// The etcd versions that the entries of `KnownRefusal::codes` belong to.
pub const VERSIONS: [&str; 4] = ["3.4", "3.5", "3.6", "3.7"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefusalKind {
    /// Nothing was applied, and every other member would refuse too.
    Refused,
    /// The server refused, possibly after applying the request.
    MaybeApplied,
    /// This server cannot process requests now and did not start on this one.
    NotStarted,
    /// The server does not know the outcome, and the cluster may still apply the request.
    Undecided,
    /// The server is in no state to report the outcome.
    Unknown,
}

impl RefusalKind {
    /// Whether it is about the request, and not about the server.
    pub fn is_final(self) -> bool {
        matches!(self, RefusalKind::Refused | RefusalKind::MaybeApplied)
    }
}

#[derive(Debug, Clone, Copy)]
pub struct KnownRefusal {
    /// The message may continue after this text.
    pub text: &'static str,
    /// The gRPC code in each of `VERSIONS`; 0 if that version does not send this text.
    pub codes: [u32; 4],
    pub kind: RefusalKind,
    /// None if the text is about the member and not about the request.
    pub refusal_code: Option<RefusalCode>,
}

/// Makes `RefusalCode`, its advice and `KNOWN` of one table.
macro_rules! refusals {
    (
        unnumbered { $($other_text:literal, $other_codes:expr, $other_kind:ident;)* }
        $($name:ident = $number:literal: $($text:literal, $codes:expr, $kind:ident)|+ => $advice:literal;)*
    ) => {
        /// `capi/refusal_codes.rs` says what each one means.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum RefusalCode {
            $($name = $number,)*
        }

        impl RefusalCode {
            /// What the user can do next.
            pub fn advice(self) -> &'static str {
                match self {
                    $(Self::$name => $advice,)*
                }
            }
        }

        pub const KNOWN: &[KnownRefusal] = &[
            $(known($other_text, $other_codes, RefusalKind::$other_kind, None),)*
            $($(known($text, $codes, RefusalKind::$kind, Some(RefusalCode::$name)),)+)*
        ];
    };
}

const fn known(text: &'static str, codes: [u32; 4], kind: RefusalKind, code: Option<RefusalCode>) -> KnownRefusal {
    KnownRefusal { text, codes, kind, refusal_code: code }
}

// The gRPC code is 2 (unknown) if etcd assigns none to the error. The first text of a number is that of current servers.
refusals! {
    unnumbered {
        // About the member. If the request was not proposed to the cluster, it can go to another member.
        "etcdserver: no leader", [14; 4], NotStarted;
        "raft proposal dropped", [2; 4], NotStarted;
        // Only for reads and lease queries.
        "etcdserver: leader changed", [14; 4], NotStarted;
        // A reason may follow.
        "etcdserver: request timed out", [14; 4], Undecided;
        "context deadline exceeded", [4; 4], Undecided;
        "context canceled", [1; 4], Unknown;
        "etcdserver: request cancelled", [2, 2, 2, 0], Unknown;
        "etcdserver: request canceled", [0, 0, 0, 1], Unknown;
        "etcdserver: server stopped", [14; 4], Unknown;
        "raft: stopped", [2; 4], Unknown;
        "not a primary lessor", [2; 4], NotStarted;
    }

    // Any request.
    TooManyRequests = 1023: "etcdserver: too many requests", [2; 4], NotStarted
        => "the member is overloaded: wait, then try again";
    NotCapable = 1044: "etcdserver: not capable", [14, 14, 9, 9], NotStarted
        => "try again when the cluster has finished starting";
    NotSupportedForLearner = 1045: "etcdserver: rpc not supported for learner", [14, 14, 9, 9], NotStarted
        => "give the endpoints of voting members";
    // Once a member is found to differ from the others, every member refuses all requests.
    Corrupt = 1052: "etcdserver: corrupt cluster", [15; 4], Refused
        => "replace the member that etcdctl alarm list names, then run etcdctl alarm disarm";
    RequestTooLarge = 1010: "etcdserver: request is too large", [3; 4], Refused
        | "grpc: received message larger than max", [8; 4], Refused
        => "the limit is etcd's --max-request-bytes, by default 1572864 bytes (1.5 MiB): send less at once, or raise \
            that flag";
    InvalidClientApiVersion = 1007: "etcdserver: invalid client api version", [0, 0, 3, 3], Refused
        => "check whether a proxy adds the header client-api-version";
    // Transactions and reads.
    // Sent before a write is proposed, but also after it was applied if the quota was exceeded in between.
    NoSpace = 1022: "etcdserver: mvcc: database space exceeded", [8; 4], MaybeApplied
        => "the store has reached etcd's --quota-backend-bytes: compact and defragment it, then run etcdctl alarm \
            disarm";
    EmptyKey = 1001: "etcdserver: key is not provided", [3; 4], Refused
        => "give a key of at least one byte";
    KeyMissing = 1002: "etcdserver: key not found", [3; 4], Refused
        => "ignore_value and ignore_lease need a key that exists: put it without them first";
    ValueProvided = 1003: "etcdserver: value is provided", [3; 4], Refused
        => "give either a value or ignore_value";
    LeaseProvided = 1004: "etcdserver: lease is provided", [3; 4], Refused
        => "give either a lease or ignore_lease";
    TooManyOps = 1005: "etcdserver: too many operations in txn request", [3; 4], Refused
        => "etcd's --max-txn-ops (128 by default) limits the comparisons and the operations of each branch, nested \
            ones included: split the transaction, or raise that flag";
    DuplicateKey = 1006: "etcdserver: duplicate key given in txn request", [3; 4], Refused
        => "a branch cannot put a key twice, or put and delete it: keep one of these operations";
    Compacted = 1019: "etcdserver: mvcc: required revision has been compacted", [11; 4], Refused
        => "use a newer revision, or start again from the current state";
    FutureRevision = 1020: "etcdserver: mvcc: required revision is a future revision", [11; 4], Refused
        => "use a revision that this cluster has returned";
    InvalidSortOption = 1008: "etcdserver: invalid sort option", [0, 0, 3, 3], Refused
        => "sort by key, version, create revision, mod revision or value";
    // Leases.
    LeaseNotFound = 1024: "etcdserver: requested lease not found", [5; 4], Refused
        => "the lease has expired or was revoked: use a new one";
    LeaseExists = 1026: "etcdserver: lease already exists", [9; 4], Refused
        => "choose another id, or let etcd choose one";
    LeaseTtlTooLarge = 1021: "etcdserver: too large lease TTL", [11; 4], Refused
        => "give a TTL of at most 9000000000 seconds";
    // Members.
    MemberNotEnoughStarted = 1029:
        "etcdserver: re-configuration failed due to not enough started members", [2; 4], Refused
        => "start the members that are down, then try again";
    // Every member refuses a change of members that would cost the cluster its quorum.
    UnhealthyCluster = 1053: "etcdserver: unhealthy cluster", [14; 4], Refused
        => "start the members that are down, and try again in some seconds";
    MemberExists = 1027: "etcdserver: member ID already exist", [9; 4], Refused
        => "«etcd_members_list» shows which member has it";
    PeerUrlExists = 1028: "etcdserver: Peer URLs already exists", [9; 4], Refused
        => "«etcd_members_list» shows which member has it";
    MemberBadUrls = 1009: "etcdserver: given member URLs are invalid", [3; 4], Refused
        => "give peer URLs such as https://host:2380";
    TooManyLearners = 1032: "etcdserver: too many learner members in cluster", [9; 4], Refused
        => "promote or remove a learner first";
    MemberNotFound = 1025: "etcdserver: member not found", [5; 4], Refused
        => "«etcd_members_list» shows the members and their ids";
    // The longer text comes first, because it contains the shorter one.
    LearnerNotReady = 1031:
        "etcdserver: can only promote a learner member which is in sync with leader", [9; 4], Refused
        => "try again when the learner has caught up";
    MemberNotLearner = 1030: "etcdserver: can only promote a learner member", [9; 4], Refused
        => "the member votes already: check its id";
    ClusterIdMismatch = 1033: "etcdserver: cluster ID mismatch", [0, 9, 9, 9], Refused
        => "check that all members belong to one cluster";
    // Maintenance.
    NotLeader = 1043: "etcdserver: not leader", [9; 4], Refused
        => "ask the member that «etcd_members_leader» names";
    BadLeaderTransferee = 1046: "etcdserver: bad leader transferee", [9; 4], Refused
        => "name a voting member";
    DowngradeVersionFormat = 1017: "etcdserver: wrong downgrade target version format", [0, 3, 3, 3], Refused
        => "give a version such as 3.5";
    DowngradeTargetVersion = 1018: "etcdserver: invalid downgrade target version", [0, 3, 3, 3], Refused
        => "downgrade by one minor version at a time";
    ClusterVersionUnavailable = 1047: "etcdserver: cluster version not found during downgrade", [0, 14, 9, 9], Refused
        => "try again when the cluster has finished starting";
    DowngradeInProcess = 1048: "etcdserver: cluster has a downgrade job in progress", [0, 9, 9, 9], Refused
        => "finish or cancel that downgrade first";
    NoInflightDowngrade = 1049: "etcdserver: no inflight downgrade job", [0, 9, 9, 9], Refused
        => "there is nothing to cancel";
    // Users and roles.
    RootUserMissing = 1034: "etcdserver: root user does not exist", [9; 4], Refused
        => "call «etcd_auth_user_add» for the user root first";
    RootRoleMissing = 1035: "etcdserver: root user does not have root role", [9; 4], Refused
        => "grant it with «etcd_auth_user_grant»";
    UserExists = 1036: "etcdserver: user name already exists", [9; 4], Refused
        => "choose another name";
    UserEmpty = 1011: "etcdserver: user name is empty", [3; 4], Refused
        // The Maintenance service of older versions does not translate this, nor the two below that are like it.
        | "auth: user name is empty", [2, 2, 0, 0], Refused
        => "give a user name and a password with «etcd_config_set_credentials»";
    UserNotFound = 1037: "etcdserver: user name not found", [9; 4], Refused
        => "«etcd_auth_user_list» shows the users";
    RoleExists = 1038: "etcdserver: role name already exists", [9; 4], Refused
        => "choose another name";
    RoleNotFound = 1039: "etcdserver: role name not found", [9; 4], Refused
        => "add it with «etcd_auth_role_add»";
    RoleEmpty = 1012: "etcdserver: role name is empty", [3; 4], Refused
        => "give the role a name";
    AuthFailed = 1013: "etcdserver: authentication failed, invalid user ID or password", [3; 4], Refused
        | "auth: authentication failed, password was given for no password user", [2; 4], Refused
        => "check what «etcd_config_set_credentials» got";
    AuthNotEnabled = 1042: "etcdserver: authentication is not enabled", [9; 4], Refused
        => "enable it with «etcd_auth_enable»";
    PermissionNotGiven = 1014: "etcdserver: permission not given", [3; 4], Refused
        => "name the keys and the permission to grant";
    PermissionDenied = 1050: "etcdserver: permission denied", [7; 4], Refused
        | "auth: permission denied", [2, 2, 0, 0], Refused
        => "grant one of the user's roles a permission for all keys of the request";
    PermissionNotGranted = 1041: "etcdserver: permission is not granted to the role", [9; 4], Refused
        => "«etcd_auth_role_get» shows the role's permissions";
    RoleNotGranted = 1040: "etcdserver: role is not granted to the user", [9; 4], Refused
        => "«etcd_auth_user_get» shows the user's roles";
    InvalidAuthManagement = 1015: "etcdserver: invalid auth management", [3; 4], Refused
        => "leave the user root and its role as they are, and grant only ranges that end after their start";
    InvalidAuthToken = 1051: "etcdserver: invalid auth token", [16; 4], Refused
        | "auth: invalid auth token", [2, 2, 0, 0], Refused
        => "try again, with a new token if you gave the client one; if that fails, check the client's credentials, and \
            that all members have the same --auth-token";
    AuthOldRevision = 1016: "etcdserver: revision of auth store is old", [3; 4], Refused
        // The text before 3.4.19 and 3.5.2.
        | "auth: revision in header is old", [2, 2, 0, 0], Refused
        => "users or roles have changed: try again, with a new token if you gave the client one";
}

impl RefusalCode {
    /// Whether the error is this refusal.
    pub fn is_in(self, error: &Error) -> bool {
        error.server().is_some_and(|server| server.code == self.number())
    }

    /// Like `is_in`, for a refusal that has not become an error yet.
    pub fn is(self, refusal: &Refusal) -> bool {
        RefusalCode::of(refusal) == Some(self)
    }

    /// Like `is`, but only in etcd's own words, and not for a proxy's refusal with the same gRPC code.
    pub fn is_from_etcd(self, refusal: &Refusal) -> bool {
        self.is_named_in(&refusal.message)
    }

    /// Whether a server's message has etcd's words for this refusal.
    pub fn is_named_in(self, message: &str) -> bool {
        find(message).is_some_and(|known| known.refusal_code == Some(self))
    }

    /// The text decides, because the gRPC code of a refusal differs between versions and behind a proxy.
    pub fn of(refusal: &Refusal) -> Option<RefusalCode> {
        match (find(&refusal.message), refusal.code) {
            (Some(known), _) => known.refusal_code,
            (None, Code::PERMISSION_DENIED) => Some(Self::PermissionDenied),
            (None, Code::UNAUTHENTICATED) => Some(Self::InvalidAuthToken),
            (None, _) => None,
        }
    }

    pub fn number(self) -> i32 {
        self as i32
    }
}

const _: () = assert!(RefusalCode::TooManyRequests as i32 == TOO_MANY_REQUESTS);

impl KnownRefusal {
    /// The code in the newest etcd that sends this refusal.
    pub fn code(&self) -> Code {
        Code(self.codes.into_iter().rfind(|code| *code != 0).unwrap_or(Code::UNKNOWN.0))
    }
}

/// Finds a refusal by its text alone.
pub fn find(message: &str) -> Option<&'static KnownRefusal> {
    KNOWN.iter().find(|known| message.contains(known.text))
}
