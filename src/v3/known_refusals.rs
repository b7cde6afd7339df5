//! Every refusal that etcd can send for the library's requests, with its text, its gRPC codes and its kind.

use super::refusal::RefusalKind;
use super::refusal::RefusalKind::{MaybeApplied, NotStarted, Refused, Undecided, Unknown};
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
}

const fn known(text: &'static str, codes: [u32; 4], kind: RefusalKind) -> KnownRefusal {
    KnownRefusal { text, codes, kind }
}

/// The code is 2 (unknown) if etcd assigns no gRPC code to the error.
pub const KNOWN: &[KnownRefusal] = &[
    // Any request. If it was not proposed to the cluster, it can go to another member.
    known("etcdserver: no leader", [14; 4], NotStarted),
    known("etcdserver: too many requests", [2; 4], NotStarted),
    known("etcdserver: not capable", [14, 14, 9, 9], NotStarted),
    known("etcdserver: rpc not supported for learner", [14, 14, 9, 9], NotStarted),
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
    known("etcdserver: corrupt cluster", [15; 4], Refused),
    known("etcdserver: request is too large", [3; 4], Refused),
    known("grpc: received message larger than max", [8; 4], Refused),
    // Transactions and reads.
    // Sent before a write is proposed, but also after it was applied if the quota was exceeded in between.
    known("etcdserver: mvcc: database space exceeded", [8; 4], MaybeApplied),
    known("etcdserver: key is not provided", [3; 4], Refused),
    known("etcdserver: key not found", [3; 4], Refused),
    known("etcdserver: value is provided", [3; 4], Refused),
    known("etcdserver: lease is provided", [3; 4], Refused),
    known("etcdserver: too many operations in txn request", [3; 4], Refused),
    known("etcdserver: duplicate key given in txn request", [3; 4], Refused),
    known("etcdserver: mvcc: required revision has been compacted", [11; 4], Refused),
    known("etcdserver: mvcc: required revision is a future revision", [11; 4], Refused),
    // Leases.
    known("etcdserver: requested lease not found", [5; 4], Refused),
    known("etcdserver: lease already exists", [9; 4], Refused),
    known("etcdserver: too large lease TTL", [11; 4], Refused),
    known("not a primary lessor", [2; 4], NotStarted),
    // Members. Every member refuses a change that would cost the cluster its quorum.
    known("etcdserver: unhealthy cluster", [14; 4], Refused),
    known("etcdserver: re-configuration failed due to not enough started members", [2; 4], Refused),
    known("etcdserver: member ID already exist", [9; 4], Refused),
    known("etcdserver: Peer URLs already exists", [9; 4], Refused),
    known("etcdserver: given member URLs are invalid", [3; 4], Refused),
    known("etcdserver: too many learner members in cluster", [9; 4], Refused),
    known("etcdserver: member not found", [5; 4], Refused),
    // Users and roles.
    known("etcdserver: root user does not exist", [9; 4], Refused),
    known("etcdserver: root user does not have root role", [9; 4], Refused),
    known("etcdserver: user name already exists", [9; 4], Refused),
    known("etcdserver: user name is empty", [3; 4], Refused),
    known("etcdserver: user name not found", [9; 4], Refused),
    known("etcdserver: role name already exists", [9; 4], Refused),
    known("etcdserver: role name not found", [9; 4], Refused),
    known("etcdserver: role name is empty", [3; 4], Refused),
    known("etcdserver: authentication failed, invalid user ID or password", [3; 4], Refused),
    known("auth: authentication failed, password was given for no password user", [2; 4], Refused),
    known("etcdserver: authentication is not enabled", [9; 4], Refused),
    known("etcdserver: permission not given", [3; 4], Refused),
    known("etcdserver: permission denied", [7; 4], Refused),
    known("etcdserver: permission is not granted to the role", [9; 4], Refused),
    known("etcdserver: role is not granted to the user", [9; 4], Refused),
    known("etcdserver: invalid auth management", [3; 4], Refused),
    known("etcdserver: invalid auth token", [16; 4], Refused),
    known("etcdserver: revision of auth store is old", [3; 4], Refused),
    // The text of the previous entry before 3.4.19 and 3.5.2.
    known("auth: revision in header is old", [2, 2, 0, 0], Refused),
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
