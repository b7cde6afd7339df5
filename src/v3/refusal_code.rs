//! The numbers that name etcd's refusals in every version, and the advice for each.

use super::known_refusals;
use crate::net::grpc::status::{Code, Refusal};

/// `capi/refusal_codes.rs` says what each one means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefusalCode {
    EmptyKey = 1001,
    KeyMissing = 1002,
    ValueProvided = 1003,
    LeaseProvided = 1004,
    TooManyOps = 1005,
    DuplicateKey = 1006,
    InvalidClientApiVersion = 1007,
    InvalidSortOption = 1008,
    MemberBadUrls = 1009,
    RequestTooLarge = 1010,
    UserEmpty = 1011,
    RoleEmpty = 1012,
    AuthFailed = 1013,
    PermissionNotGiven = 1014,
    InvalidAuthManagement = 1015,
    AuthOldRevision = 1016,
    DowngradeVersionFormat = 1017,
    DowngradeTargetVersion = 1018,
    Compacted = 1019,
    FutureRevision = 1020,
    LeaseTtlTooLarge = 1021,
    NoSpace = 1022,
    TooManyRequests = 1023,
    LeaseNotFound = 1024,
    MemberNotFound = 1025,
    LeaseExists = 1026,
    MemberExists = 1027,
    PeerUrlExists = 1028,
    MemberNotEnoughStarted = 1029,
    MemberNotLearner = 1030,
    LearnerNotReady = 1031,
    TooManyLearners = 1032,
    ClusterIdMismatch = 1033,
    RootUserMissing = 1034,
    RootRoleMissing = 1035,
    UserExists = 1036,
    UserNotFound = 1037,
    RoleExists = 1038,
    RoleNotFound = 1039,
    RoleNotGranted = 1040,
    PermissionNotGranted = 1041,
    AuthNotEnabled = 1042,
    NotLeader = 1043,
    NotCapable = 1044,
    NotSupportedForLearner = 1045,
    BadLeaderTransferee = 1046,
    ClusterVersionUnavailable = 1047,
    DowngradeInProcess = 1048,
    NoInflightDowngrade = 1049,
    PermissionDenied = 1050,
    InvalidAuthToken = 1051,
    Corrupt = 1052,
}

impl RefusalCode {
    /// The text decides, because the gRPC code of a refusal differs between versions and behind a proxy.
    pub fn of(refusal: &Refusal) -> Option<RefusalCode> {
        match (known_refusals::find(&refusal.message), refusal.code) {
            (Some(known), _) => known.refusal_code,
            (None, Code::PERMISSION_DENIED) => Some(Self::PermissionDenied),
            (None, Code::UNAUTHENTICATED) => Some(Self::InvalidAuthToken),
            (None, _) => None,
        }
    }

    pub fn number(self) -> i32 {
        self as i32
    }

    /// What the user can do next.
    pub fn advice(self) -> &'static str {
        match self {
            Self::EmptyKey => "give a key of at least one byte",
            Self::KeyMissing => "ignore_value and ignore_lease need a key that exists: put it without them first",
            Self::ValueProvided => "give either a value or ignore_value",
            Self::LeaseProvided => "give either a lease or ignore_lease",
            Self::TooManyOps => {
                "etcd's --max-txn-ops (128 by default) limits the comparisons and the operations of each branch, \
                 nested ones included: split the transaction, or raise that flag"
            }
            Self::DuplicateKey => "a branch cannot put a key twice, or put and delete it: keep one of these operations",
            Self::InvalidClientApiVersion => "check whether a proxy adds the header client-api-version",
            Self::InvalidSortOption => "sort by key, version, create revision, mod revision or value",
            Self::MemberBadUrls => "give peer URLs such as https://host:2380",
            Self::RequestTooLarge => {
                "the limit is etcd's --max-request-bytes, by default 1572864 bytes (1.5 MiB): send less at once, or \
                 raise that flag"
            }
            Self::UserEmpty => "give a user name and a password with etcd_config_set_credentials",
            Self::RoleEmpty => "give the role a name",
            Self::AuthFailed => "check what etcd_config_set_credentials got",
            Self::PermissionNotGiven => "name the keys and the permission to grant",
            Self::InvalidAuthManagement => {
                "leave the user root and its role as they are, and grant only ranges that end after their start"
            }
            Self::AuthOldRevision => "users or roles are being changed: try again",
            Self::DowngradeVersionFormat => "give a version such as 3.5",
            Self::DowngradeTargetVersion => "downgrade by one minor version at a time",
            Self::Compacted => "use a newer revision, or start again from the current state",
            Self::FutureRevision => "use a revision that this cluster has returned",
            Self::LeaseTtlTooLarge => "give a TTL of at most 9000000000 seconds",
            Self::NoSpace => {
                "the store has reached etcd's --quota-backend-bytes: compact and defragment it, then run etcdctl \
                 alarm disarm"
            }
            Self::TooManyRequests => "the member is overloaded: wait, then try again",
            Self::LeaseNotFound => "the lease has expired or was revoked: use a new one",
            Self::MemberNotFound => "etcd_members_list shows the members and their ids",
            Self::LeaseExists => "choose another id, or let etcd choose one",
            Self::MemberExists | Self::PeerUrlExists => "etcd_members_list shows which member has it",
            Self::MemberNotEnoughStarted => "start the members that are down, then try again",
            Self::MemberNotLearner => "the member votes already: check its id",
            Self::LearnerNotReady => "try again when the learner has caught up",
            Self::TooManyLearners => "promote or remove a learner first",
            Self::ClusterIdMismatch => "check that all members belong to one cluster",
            Self::RootUserMissing => "call etcd_auth_user_add for the user root first",
            Self::RootRoleMissing => "grant it with etcd_auth_user_grant",
            Self::UserExists | Self::RoleExists => "choose another name",
            Self::UserNotFound => "etcd_auth_user_list shows the users",
            Self::RoleNotFound => "add it with etcd_auth_role_add",
            Self::RoleNotGranted => "etcd_auth_user_get shows the user's roles",
            Self::PermissionNotGranted => "etcd_auth_role_get shows the role's permissions",
            Self::AuthNotEnabled => "enable it with etcd_auth_enable",
            Self::NotLeader => "ask the member that etcd_members_leader names",
            Self::NotCapable | Self::ClusterVersionUnavailable => "try again when the cluster has finished starting",
            Self::NotSupportedForLearner => "give the endpoints of voting members",
            Self::BadLeaderTransferee => "name a voting member",
            Self::DowngradeInProcess => "finish or cancel that downgrade first",
            Self::NoInflightDowngrade => "there is nothing to cancel",
            Self::PermissionDenied => "grant one of the user's roles a permission for all keys of the request",
            Self::InvalidAuthToken => "check the client's credentials, and that all members have the same --auth-token",
            Self::Corrupt => "replace the member that etcdctl alarm list names, then run etcdctl alarm disarm",
        }
    }
}
