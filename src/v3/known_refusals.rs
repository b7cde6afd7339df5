//! Every refusal that etcd can send, with its text, its gRPC codes, its kind and its number.

use super::refusal::RefusalKind;
use super::refusal::RefusalKind::{MaybeApplied, NotStarted, Refused, Undecided, Unknown};
use super::refusal_code::RefusalCode;
use super::refusal_code::RefusalCode::*;
use crate::net::grpc::status::Code;

/// The etcd versions that the entries of `KnownRefusal::codes` belong to.
pub const VERSIONS: [&str; 4] = ["3.4", "3.5", "3.6", "3.7"];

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

const fn known(text: &'static str, codes: [u32; 4], kind: RefusalKind) -> KnownRefusal {
    KnownRefusal { text, codes, kind, refusal_code: None }
}

const fn numbered(code: RefusalCode, text: &'static str, codes: [u32; 4], kind: RefusalKind) -> KnownRefusal {
    KnownRefusal { text, codes, kind, refusal_code: Some(code) }
}

/// The code is 2 (unknown) if etcd assigns no gRPC code to the error.
pub const KNOWN: &[KnownRefusal] = &[
    // Any request. If it was not proposed to the cluster, it can go to another member.
    known("etcdserver: no leader", [14; 4], NotStarted),
    numbered(TooManyRequests, "etcdserver: too many requests", [2; 4], NotStarted),
    numbered(NotCapable, "etcdserver: not capable", [14, 14, 9, 9], NotStarted),
    numbered(NotSupportedForLearner, "etcdserver: rpc not supported for learner", [14, 14, 9, 9], NotStarted),
    known("raft proposal dropped", [2; 4], NotStarted),
    // Only for reads and lease queries.
    known("etcdserver: leader changed", [14; 4], NotStarted),
    // A reason may follow.
    known("etcdserver: request timed out", [14; 4], Undecided),
    known("context deadline exceeded", [4; 4], Undecided),
    known("context canceled", [1; 4], Unknown),
    known("etcdserver: request cancelled", [2, 2, 2, 0], Unknown),
    known("etcdserver: request canceled", [0, 0, 0, 1], Unknown),
    known("etcdserver: server stopped", [14; 4], Unknown),
    known("raft: stopped", [2; 4], Unknown),
    // Once a member is found to differ from the others, every member refuses all requests.
    numbered(Corrupt, "etcdserver: corrupt cluster", [15; 4], Refused),
    numbered(RequestTooLarge, "etcdserver: request is too large", [3; 4], Refused),
    numbered(RequestTooLarge, "grpc: received message larger than max", [8; 4], Refused),
    numbered(InvalidClientApiVersion, "etcdserver: invalid client api version", [0, 0, 3, 3], Refused),
    // Transactions and reads.
    // Sent before a write is proposed, but also after it was applied if the quota was exceeded in between.
    numbered(NoSpace, "etcdserver: mvcc: database space exceeded", [8; 4], MaybeApplied),
    numbered(EmptyKey, "etcdserver: key is not provided", [3; 4], Refused),
    numbered(KeyMissing, "etcdserver: key not found", [3; 4], Refused),
    numbered(ValueProvided, "etcdserver: value is provided", [3; 4], Refused),
    numbered(LeaseProvided, "etcdserver: lease is provided", [3; 4], Refused),
    numbered(TooManyOps, "etcdserver: too many operations in txn request", [3; 4], Refused),
    numbered(DuplicateKey, "etcdserver: duplicate key given in txn request", [3; 4], Refused),
    numbered(Compacted, "etcdserver: mvcc: required revision has been compacted", [11; 4], Refused),
    numbered(FutureRevision, "etcdserver: mvcc: required revision is a future revision", [11; 4], Refused),
    numbered(InvalidSortOption, "etcdserver: invalid sort option", [0, 0, 3, 3], Refused),
    // Leases.
    numbered(LeaseNotFound, "etcdserver: requested lease not found", [5; 4], Refused),
    numbered(LeaseExists, "etcdserver: lease already exists", [9; 4], Refused),
    numbered(LeaseTtlTooLarge, "etcdserver: too large lease TTL", [11; 4], Refused),
    known("not a primary lessor", [2; 4], NotStarted),
    // Members. Every member refuses a change that would cost the cluster its quorum.
    known("etcdserver: unhealthy cluster", [14; 4], Refused),
    numbered(
        MemberNotEnoughStarted,
        "etcdserver: re-configuration failed due to not enough started members",
        [2; 4],
        Refused,
    ),
    numbered(MemberExists, "etcdserver: member ID already exist", [9; 4], Refused),
    numbered(PeerUrlExists, "etcdserver: Peer URLs already exists", [9; 4], Refused),
    numbered(MemberBadUrls, "etcdserver: given member URLs are invalid", [3; 4], Refused),
    numbered(TooManyLearners, "etcdserver: too many learner members in cluster", [9; 4], Refused),
    numbered(MemberNotFound, "etcdserver: member not found", [5; 4], Refused),
    // The longer text comes first, because it contains the shorter one.
    numbered(
        LearnerNotReady,
        "etcdserver: can only promote a learner member which is in sync with leader",
        [9; 4],
        Refused,
    ),
    numbered(MemberNotLearner, "etcdserver: can only promote a learner member", [9; 4], Refused),
    numbered(ClusterIdMismatch, "etcdserver: cluster ID mismatch", [0, 9, 9, 9], Refused),
    // Maintenance.
    numbered(NotLeader, "etcdserver: not leader", [9; 4], Refused),
    numbered(BadLeaderTransferee, "etcdserver: bad leader transferee", [9; 4], Refused),
    numbered(DowngradeVersionFormat, "etcdserver: wrong downgrade target version format", [0, 3, 3, 3], Refused),
    numbered(DowngradeTargetVersion, "etcdserver: invalid downgrade target version", [0, 3, 3, 3], Refused),
    numbered(
        ClusterVersionUnavailable,
        "etcdserver: cluster version not found during downgrade",
        [0, 14, 9, 9],
        Refused,
    ),
    numbered(DowngradeInProcess, "etcdserver: cluster has a downgrade job in progress", [0, 9, 9, 9], Refused),
    numbered(NoInflightDowngrade, "etcdserver: no inflight downgrade job", [0, 9, 9, 9], Refused),
    // Users and roles.
    numbered(RootUserMissing, "etcdserver: root user does not exist", [9; 4], Refused),
    numbered(RootRoleMissing, "etcdserver: root user does not have root role", [9; 4], Refused),
    numbered(UserExists, "etcdserver: user name already exists", [9; 4], Refused),
    numbered(UserEmpty, "etcdserver: user name is empty", [3; 4], Refused),
    numbered(UserNotFound, "etcdserver: user name not found", [9; 4], Refused),
    numbered(RoleExists, "etcdserver: role name already exists", [9; 4], Refused),
    numbered(RoleNotFound, "etcdserver: role name not found", [9; 4], Refused),
    numbered(RoleEmpty, "etcdserver: role name is empty", [3; 4], Refused),
    numbered(AuthFailed, "etcdserver: authentication failed, invalid user ID or password", [3; 4], Refused),
    numbered(AuthFailed, "auth: authentication failed, password was given for no password user", [2; 4], Refused),
    numbered(AuthNotEnabled, "etcdserver: authentication is not enabled", [9; 4], Refused),
    numbered(PermissionNotGiven, "etcdserver: permission not given", [3; 4], Refused),
    numbered(PermissionDenied, "etcdserver: permission denied", [7; 4], Refused),
    numbered(PermissionNotGranted, "etcdserver: permission is not granted to the role", [9; 4], Refused),
    numbered(RoleNotGranted, "etcdserver: role is not granted to the user", [9; 4], Refused),
    numbered(InvalidAuthManagement, "etcdserver: invalid auth management", [3; 4], Refused),
    numbered(InvalidAuthToken, "etcdserver: invalid auth token", [16; 4], Refused),
    numbered(AuthOldRevision, "etcdserver: revision of auth store is old", [3; 4], Refused),
    // The text of the previous entry before 3.4.19 and 3.5.2.
    numbered(AuthOldRevision, "auth: revision in header is old", [2, 2, 0, 0], Refused),
    // The Maintenance service of older versions does not translate these.
    numbered(UserEmpty, "auth: user name is empty", [2, 2, 0, 0], Refused),
    numbered(PermissionDenied, "auth: permission denied", [2, 2, 0, 0], Refused),
    numbered(InvalidAuthToken, "auth: invalid auth token", [2, 2, 0, 0], Refused),
];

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
