//! The errors of etcd, with the texts and codes of `api/v3rpc/rpctypes/error.go`.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Refusal {
    pub grpc_code: u32,
    pub message: &'static str,
}

pub(super) type Result<T> = std::result::Result<T, Refusal>;

macro_rules! refusals {
    ($($name:ident = $code:literal $message:literal;)*) => {
        impl Refusal { $(pub const $name: Refusal = Refusal { grpc_code: $code, message: $message };)* }
    };
}

refusals! {
    CANCELED = 1 "context canceled";
    MALFORMED = 13 "grpc: error unmarshalling request";
    UNKNOWN_METHOD = 12 "unknown method";
    NO_AUTH_STATUS = 12 "unknown method AuthStatus for service etcdserverpb.Auth";

    NO_LEADER = 14 "etcdserver: no leader";
    LEADER_CHANGED = 14 "etcdserver: leader changed";
    TIMED_OUT = 14 "etcdserver: request timed out";
    TOO_MANY_REQUESTS = 2 "etcdserver: too many requests";
    NOT_LEADER = 9 "etcdserver: not leader";
    BAD_TRANSFEREE = 9 "etcdserver: bad leader transferee";

    TOO_LARGE = 3 "etcdserver: request is too large";
    EMPTY_KEY = 3 "etcdserver: key is not provided";
    KEY_NOT_FOUND = 3 "etcdserver: key not found";
    VALUE_PROVIDED = 3 "etcdserver: value is provided";
    LEASE_PROVIDED = 3 "etcdserver: lease is provided";
    TOO_MANY_OPS = 3 "etcdserver: too many operations in txn request";
    DUPLICATE_KEY = 3 "etcdserver: duplicate key given in txn request";
    COMPACTED = 11 "etcdserver: mvcc: required revision has been compacted";
    FUTURE_REVISION = 11 "etcdserver: mvcc: required revision is a future revision";

    LEASE_NOT_FOUND = 5 "etcdserver: requested lease not found";
    LEASE_EXISTS = 9 "etcdserver: lease already exists";
    TTL_TOO_LARGE = 11 "etcdserver: too large lease TTL";

    MEMBER_NOT_FOUND = 5 "etcdserver: member not found";
    PEER_URL_EXISTS = 9 "etcdserver: Peer URLs already exists";
    TOO_MANY_LEARNERS = 9 "etcdserver: too many learner members in cluster";
    NOT_LEARNER = 9 "etcdserver: can only promote a learner member";
    NOT_FOR_LEARNER = 9 "etcdserver: rpc not supported for learner";
    LEARNER_NOT_READY = 9 "etcdserver: can only promote a learner member which is in sync with leader";

    USER_EMPTY = 3 "etcdserver: user name is empty";
    USER_EXISTS = 9 "etcdserver: user name already exists";
    USER_NOT_FOUND = 9 "etcdserver: user name not found";
    ROLE_EMPTY = 3 "etcdserver: role name is empty";
    ROLE_EXISTS = 9 "etcdserver: role name already exists";
    ROLE_NOT_FOUND = 9 "etcdserver: role name not found";
    ROLE_NOT_GRANTED = 9 "etcdserver: role is not granted to the user";
    PERMISSION_NOT_GRANTED = 9 "etcdserver: permission is not granted to the role";
    ROOT_MISSING = 9 "etcdserver: root user does not exist";
    ROOT_ROLE_MISSING = 9 "etcdserver: root user does not have root role";
    ROOT_IS_NEEDED = 3 "etcdserver: invalid auth management";
    AUTH_FAILED = 3 "etcdserver: authentication failed, invalid user ID or password";
    AUTH_NOT_ENABLED = 9 "etcdserver: authentication is not enabled";
    PERMISSION_DENIED = 7 "etcdserver: permission denied";
    INVALID_TOKEN = 16 "etcdserver: invalid auth token";
}

impl Refusal {
    /// From `recvMsg` in `rpc_util.go` of grpc-go. It is so rare that its text may leak.
    pub(super) fn beyond_grpc_limit(size: usize, limit: usize) -> Refusal {
        Refusal { grpc_code: 8, message: format!("grpc: received message larger than max ({size} vs. {limit})").leak() }
    }

    /// As it reaches the client from a call that omits `togRPCError` of `api/v3rpc/util.go`.
    pub(super) fn untranslated(self) -> Refusal {
        match self {
            Refusal::USER_EMPTY => Refusal { grpc_code: 2, message: "auth: user name is empty" },
            Refusal::INVALID_TOKEN => Refusal { grpc_code: 2, message: "auth: invalid auth token" },
            other => other,
        }
    }

    /// As Go prints it, which is how a watch is told why it was refused.
    pub(super) fn as_go_error(self) -> String {
        let code = match self.grpc_code {
            3 => "InvalidArgument",
            7 => "PermissionDenied",
            16 => "Unauthenticated",
            _ => "Unknown",
        };
        format!("rpc error: code = {code} desc = {}", self.message)
    }
}
