//! The values of etcd_error_api_code for the refusals of etcd v3.

/// The request has no key.
pub const ETCD_API_EMPTY_KEY: i32 = 1001;
/// A put that keeps the key's value or lease found no such key.
pub const ETCD_API_KEY_MISSING: i32 = 1002;
/// A put that keeps the key's value also has a value.
pub const ETCD_API_VALUE_PROVIDED: i32 = 1003;
/// A put that keeps the key's lease also has a lease.
pub const ETCD_API_LEASE_PROVIDED: i32 = 1004;
/// A transaction has more comparisons, or more operations in a branch, than etcd's --max-txn-ops (128 by default).
/// Those of a nested transaction count together with those around it.
pub const ETCD_API_TOO_MANY_OPS: i32 = 1005;
/// A branch of a transaction puts a key twice, or puts and deletes it.
pub const ETCD_API_DUPLICATE_KEY: i32 = 1006;
/// The request's client-api-version header is not valid.
pub const ETCD_API_INVALID_CLIENT_API_VERSION: i32 = 1007;
/// etcd cannot sort in this way.
pub const ETCD_API_INVALID_SORT_OPTION: i32 = 1008;
/// A member's peer URLs are not valid.
pub const ETCD_API_MEMBER_BAD_URLS: i32 = 1009;
/// The request is larger than etcd's --max-request-bytes (1.5 MiB by default).
pub const ETCD_API_REQUEST_TOO_LARGE: i32 = 1010;
/// Authentication is enabled and the client has no credentials, or a user's name is empty.
pub const ETCD_API_USER_EMPTY: i32 = 1011;
/// A role's name is empty.
pub const ETCD_API_ROLE_EMPTY: i32 = 1012;
/// The user name or the password is wrong.
pub const ETCD_API_AUTH_FAILED: i32 = 1013;
/// A grant has no permission.
pub const ETCD_API_PERMISSION_NOT_GIVEN: i32 = 1014;
/// The change would remove the user root or its role, or grants a range that is not valid.
pub const ETCD_API_INVALID_AUTH_MANAGEMENT: i32 = 1015;
/// Users or roles kept changing while the request ran.
pub const ETCD_API_AUTH_OLD_REVISION: i32 = 1016;
/// The target of a downgrade is not a version.
pub const ETCD_API_DOWNGRADE_VERSION_FORMAT: i32 = 1017;
/// The cluster cannot be downgraded to this version.
pub const ETCD_API_DOWNGRADE_TARGET_VERSION: i32 = 1018;
/// The revision has been compacted.
pub const ETCD_API_COMPACTED: i32 = 1019;
/// The store has not reached the revision.
pub const ETCD_API_FUTURE_REVISION: i32 = 1020;
/// The TTL is longer than etcd accepts.
pub const ETCD_API_LEASE_TTL_TOO_LARGE: i32 = 1021;
/// The store has reached etcd's --quota-backend-bytes. The write may have been applied all the same.
pub const ETCD_API_NO_SPACE: i32 = 1022;
/// The member is overloaded. The library tries the other endpoints first.
pub const ETCD_API_TOO_MANY_REQUESTS: i32 = 1023;
/// The lease has expired, was revoked or never existed.
pub const ETCD_API_LEASE_NOT_FOUND: i32 = 1024;
/// No member has this id.
pub const ETCD_API_MEMBER_NOT_FOUND: i32 = 1025;
/// A lease has this id already.
pub const ETCD_API_LEASE_EXISTS: i32 = 1026;
/// A member has this id already.
pub const ETCD_API_MEMBER_EXISTS: i32 = 1027;
/// A member has this peer URL already.
pub const ETCD_API_PEER_URL_EXISTS: i32 = 1028;
/// After the change, too few members would be running for a quorum.
pub const ETCD_API_MEMBER_NOT_ENOUGH_STARTED: i32 = 1029;
/// The member to promote is not a learner.
pub const ETCD_API_MEMBER_NOT_LEARNER: i32 = 1030;
/// The learner to promote has not caught up with the leader.
pub const ETCD_API_LEARNER_NOT_READY: i32 = 1031;
/// The cluster has as many learners as it allows.
pub const ETCD_API_TOO_MANY_LEARNERS: i32 = 1032;
/// The request was meant for another cluster.
pub const ETCD_API_CLUSTER_ID_MISMATCH: i32 = 1033;
/// Authentication cannot be enabled without the user root.
pub const ETCD_API_ROOT_USER_MISSING: i32 = 1034;
/// The user root lacks the role root.
pub const ETCD_API_ROOT_ROLE_MISSING: i32 = 1035;
/// A user has this name already.
pub const ETCD_API_USER_EXISTS: i32 = 1036;
/// No user has this name.
pub const ETCD_API_USER_NOT_FOUND: i32 = 1037;
/// A role has this name already.
pub const ETCD_API_ROLE_EXISTS: i32 = 1038;
/// No role has this name.
pub const ETCD_API_ROLE_NOT_FOUND: i32 = 1039;
/// The user does not have the role to revoke.
pub const ETCD_API_ROLE_NOT_GRANTED: i32 = 1040;
/// The role does not have the permission to revoke.
pub const ETCD_API_PERMISSION_NOT_GRANTED: i32 = 1041;
/// Authentication is not enabled.
pub const ETCD_API_AUTH_NOT_ENABLED: i32 = 1042;
/// Only the leader serves the request.
pub const ETCD_API_NOT_LEADER: i32 = 1043;
/// The member does not know yet that its cluster serves v3. The library tries the other endpoints first.
pub const ETCD_API_NOT_CAPABLE: i32 = 1044;
/// The member is a learner, which does not serve the request. The library tries the other endpoints first.
pub const ETCD_API_NOT_SUPPORTED_FOR_LEARNER: i32 = 1045;
/// The member cannot become the leader.
pub const ETCD_API_BAD_LEADER_TRANSFEREE: i32 = 1046;
/// The cluster has not agreed on its version yet.
pub const ETCD_API_CLUSTER_VERSION_UNAVAILABLE: i32 = 1047;
/// A downgrade is running already.
pub const ETCD_API_DOWNGRADE_IN_PROCESS: i32 = 1048;
/// No downgrade is running.
pub const ETCD_API_NO_INFLIGHT_DOWNGRADE: i32 = 1049;
/// The user's roles do not permit the request.
pub const ETCD_API_PERMISSION_DENIED: i32 = 1050;
/// etcd refused the token, also after a new login.
pub const ETCD_API_INVALID_AUTH_TOKEN: i32 = 1051;
/// The data of the members differ, and the cluster has raised its alarm.
pub const ETCD_API_CORRUPT: i32 = 1052;
/// The cluster refuses a change of members, because some are down or have met only a moment ago. Nothing was changed: try
/// again in a few seconds.
pub const ETCD_API_UNHEALTHY_CLUSTER: i32 = 1053;
