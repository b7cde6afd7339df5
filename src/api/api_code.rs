//! The names of etcd's refusals. A test compares them with those of the header.

use std::fmt;

use crate::v3::refusal_code::KNOWN;

/// Why etcd has refused a request. The numbers of the keys API are below 1000, and those of the v3 API above.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::ApiCode;
///
/// let error = client.keys().get("/missing").wait().unwrap_err();
/// assert_eq!(error.api_code(), Some(ApiCode::KEY_NOT_FOUND));
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ApiCode(i32);

impl ApiCode {
    /// etcd's words for a refusal of the v3 API, such as "etcdserver: role name not found". The client finds some refusals
    /// by a read of its own, so an error may lack them.
    pub fn v3_message(self) -> Option<&'static str> {
        let known = KNOWN.iter().find(|known| known.refusal_code.is_some_and(|code| code.number() == self.0))?;
        Some(known.text)
    }
}

impl From<i32> for ApiCode {
    fn from(number: i32) -> ApiCode {
        ApiCode(number)
    }
}

impl From<ApiCode> for i32 {
    fn from(code: ApiCode) -> i32 {
        code.0
    }
}

/// Shows the number.
impl fmt::Display for ApiCode {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

macro_rules! codes {
    ($($(#[$doc:meta])* $name:ident = $number:literal;)*) => {
        impl ApiCode {$(
            $(#[$doc])*
            pub const $name: ApiCode = ApiCode($number);
        )*}

        /// Shows the name, or else the number.
        impl fmt::Debug for ApiCode {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self.0 {
                    $($number => formatter.write_str(stringify!($name)),)*
                    number => write!(formatter, "{number}"),
                }
            }
        }
    };
}

codes! {
    /// Key not found.
    KEY_NOT_FOUND = 100;
    /// Compare failed; the cause is `[wanted != actual]`. The v3 API has `ErrorKind::Condition` instead.
    COMPARE_FAILED = 101;
    /// Not a file: the key is a directory.
    NOT_FILE = 102;
    /// Not a directory: a part of the path is a file.
    NOT_DIR = 104;
    /// Key already exists.
    NODE_EXIST = 105;
    /// Root is read only.
    ROOT_READ_ONLY = 107;
    /// Directory not empty.
    DIR_NOT_EMPTY = 108;
    /// The request requires user authentication: credentials are wrong or missing, or permissions are insufficient.
    UNAUTHORIZED = 110;
    /// PrevValue is Required in POST form.
    PREV_VALUE_REQUIRED = 201;
    /// The given TTL in POST form is not a number.
    TTL_NAN = 202;
    /// The given index in POST form is not a number.
    INDEX_NAN = 203;
    /// Invalid field.
    INVALID_FIELD = 209;
    /// Invalid POST form, for example a value larger than etcd accepts.
    INVALID_FORM = 210;
    /// Value provided on refresh.
    REFRESH_VALUE = 211;
    /// A TTL must be provided on refresh.
    REFRESH_TTL_REQUIRED = 212;
    /// The cluster could not decide in time. A write may still be applied.
    RAFT_INTERNAL = 300;
    /// During Leader Election.
    LEADER_ELECT = 301;
    /// Watcher is cleared due to etcd recovery.
    WATCHER_CLEARED = 400;
    /// The event in requested index is outdated and cleared.
    EVENT_INDEX_CLEARED = 401;
    /// The request has no key.
    EMPTY_KEY = 1001;
    /// A put that keeps the key's value or lease found no such key.
    KEY_MISSING = 1002;
    /// A put that keeps the key's value also has a value.
    VALUE_PROVIDED = 1003;
    /// A put that keeps the key's lease also has a lease.
    LEASE_PROVIDED = 1004;
    /// A transaction has more comparisons, or more operations in a branch, than etcd's --max-txn-ops (128 by default).
    /// Those of a nested transaction count together with those around it.
    TOO_MANY_OPS = 1005;
    /// A branch of a transaction puts a key twice, or puts and deletes it.
    DUPLICATE_KEY = 1006;
    /// The request's client-api-version header is not valid.
    INVALID_CLIENT_API_VERSION = 1007;
    /// etcd cannot sort in this way.
    INVALID_SORT_OPTION = 1008;
    /// A member's peer URLs are not valid.
    MEMBER_BAD_URLS = 1009;
    /// The request is larger than etcd's --max-request-bytes (1.5 MiB by default).
    REQUEST_TOO_LARGE = 1010;
    /// Authentication is enabled and the client has no credentials, or a user's name is empty.
    USER_EMPTY = 1011;
    /// A role's name is empty.
    ROLE_EMPTY = 1012;
    /// The user name or the password is wrong.
    AUTH_FAILED = 1013;
    /// A grant has no permission.
    PERMISSION_NOT_GIVEN = 1014;
    /// The change would remove the user root or its role, or grants a range that is not valid.
    INVALID_AUTH_MANAGEMENT = 1015;
    /// Users or roles kept changing while the request ran.
    AUTH_OLD_REVISION = 1016;
    /// The target of a downgrade is not a version.
    DOWNGRADE_VERSION_FORMAT = 1017;
    /// The cluster cannot be downgraded to this version.
    DOWNGRADE_TARGET_VERSION = 1018;
    /// The revision has been compacted.
    COMPACTED = 1019;
    /// The store has not reached the revision.
    FUTURE_REVISION = 1020;
    /// The TTL is longer than etcd accepts.
    LEASE_TTL_TOO_LARGE = 1021;
    /// The store has reached etcd's --quota-backend-bytes. The write may have been applied all the same.
    NO_SPACE = 1022;
    /// The member is overloaded. The library tries the other endpoints first.
    TOO_MANY_REQUESTS = 1023;
    /// The lease has expired, was revoked or never existed.
    LEASE_NOT_FOUND = 1024;
    /// No member has this id.
    MEMBER_NOT_FOUND = 1025;
    /// A lease has this id already.
    LEASE_EXISTS = 1026;
    /// A member has this id already.
    MEMBER_EXISTS = 1027;
    /// A member has this peer URL already.
    PEER_URL_EXISTS = 1028;
    /// After the change, too few members would be running for a quorum.
    MEMBER_NOT_ENOUGH_STARTED = 1029;
    /// The member to promote is not a learner.
    MEMBER_NOT_LEARNER = 1030;
    /// The learner to promote has not caught up with the leader.
    LEARNER_NOT_READY = 1031;
    /// The cluster has as many learners as it allows.
    TOO_MANY_LEARNERS = 1032;
    /// The request was meant for another cluster.
    CLUSTER_ID_MISMATCH = 1033;
    /// Authentication cannot be enabled without the user root.
    ROOT_USER_MISSING = 1034;
    /// The user root lacks the role root.
    ROOT_ROLE_MISSING = 1035;
    /// A user has this name already.
    USER_EXISTS = 1036;
    /// No user has this name.
    USER_NOT_FOUND = 1037;
    /// A role has this name already.
    ROLE_EXISTS = 1038;
    /// No role has this name.
    ROLE_NOT_FOUND = 1039;
    /// The user does not have the role to revoke.
    ROLE_NOT_GRANTED = 1040;
    /// The role does not have the permission to revoke.
    PERMISSION_NOT_GRANTED = 1041;
    /// Authentication is not enabled.
    AUTH_NOT_ENABLED = 1042;
    /// Only the leader serves the request.
    NOT_LEADER = 1043;
    /// The member does not know yet that its cluster serves v3. The library tries the other endpoints first.
    NOT_CAPABLE = 1044;
    /// The member is a learner, which does not serve the request. The library tries the other endpoints first.
    NOT_SUPPORTED_FOR_LEARNER = 1045;
    /// The member cannot become the leader.
    BAD_LEADER_TRANSFEREE = 1046;
    /// The cluster has not agreed on its version yet.
    CLUSTER_VERSION_UNAVAILABLE = 1047;
    /// A downgrade is running already.
    DOWNGRADE_IN_PROCESS = 1048;
    /// No downgrade is running.
    NO_INFLIGHT_DOWNGRADE = 1049;
    /// The user's roles do not permit the request.
    PERMISSION_DENIED = 1050;
    /// etcd refused the token, also after a new login.
    INVALID_AUTH_TOKEN = 1051;
    /// The data of the members differ, and the cluster has raised its alarm.
    CORRUPT = 1052;
    /// The cluster refuses a change of members, because some are down or have met only a moment ago. Nothing was
    /// changed: try again in a few seconds.
    UNHEALTHY_CLUSTER = 1053;
}
