//! What releases of etcd do differently, as far as the client can tell. `docs/contributing/assumptions.md` has the sources,
//! and `tests/differential/against_model` holds each switch against those releases.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Version {
    V3_4_23,
    V3_5_5,
    V3_7_4,
}

impl Version {
    pub const ALL: [Version; 3] = [Version::V3_4_23, Version::V3_5_5, Version::V3_7_4];

    pub fn name(self) -> &'static str {
        match self {
            Version::V3_4_23 => "3.4.23",
            Version::V3_5_5 => "3.5.5",
            Version::V3_7_4 => "3.7.4",
        }
    }

    /// Otherwise a request for progress is answered at once, even if events are still to come.
    pub(super) fn has_true_progress(self) -> bool {
        self == Version::V3_7_4
    }

    /// Whether a leader asks for its majority before it revokes leases: `ensureLeadership` in `etcdserver/server.go`.
    pub(super) fn ensures_leadership(self) -> bool {
        self == Version::V3_7_4
    }

    /// Whether a compaction also erases the deletes of its own revision.
    pub fn erases_deletes(self) -> bool {
        self != Version::V3_7_4
    }

    /// Otherwise a refused watch has its own id, and any reason is given as "permission denied".
    pub(super) fn explains_refused_watches(self) -> bool {
        self != Version::V3_5_5
    }

    /// Otherwise leases, compactions, alarms, the status and the list of members need no login.
    pub(super) fn checks_all_logins(self) -> bool {
        self == Version::V3_7_4
    }

    /// Otherwise a token is checked even while auth is off.
    pub(super) fn ignores_needless_tokens(self) -> bool {
        self == Version::V3_7_4
    }

    /// Whether a request to log in fails if it carries a bad token.
    pub(super) fn checks_token_of_login(self) -> bool {
        self == Version::V3_4_23
    }

    /// Otherwise the role root shows the permissions that it was granted, though it may do everything.
    pub(super) fn shows_rights_of_root(self) -> bool {
        self == Version::V3_7_4
    }

    /// Otherwise `Defragment`, `HashKV` and `Snapshot` refuse a login with `Refusal::untranslated`.
    pub(super) fn translates_maintenance_errors(self) -> bool {
        self == Version::V3_7_4
    }

    /// Otherwise `Alarm` answers without a header, and refuses a token with `Refusal::untranslated`.
    pub(super) fn completes_alarm_answers(self) -> bool {
        self != Version::V3_4_23
    }

    /// Whether `keys_only` leaves the lease out too, and a transaction's operations are checked in their order.
    pub(super) fn has_newer_transactions(self) -> bool {
        self == Version::V3_7_4
    }

    /// Otherwise a nested transaction may use any key, and a put in a transaction any lease and `prev_kv`.
    pub(super) fn checks_nested_permissions(self) -> bool {
        self == Version::V3_7_4
    }

    /// Otherwise anybody may renew a lease, and list its keys.
    pub(super) fn guards_keys_of_leases(self) -> bool {
        self == Version::V3_7_4
    }

    /// Whether it has `AuthStatus`, and can list members linearizably.
    pub(super) fn has_api_of_3_5(self) -> bool {
        self != Version::V3_4_23
    }

    /// Whether `HashKV` accepts the revision of the last compaction.
    pub(super) fn hashes_at_compaction(self) -> bool {
        self != Version::V3_4_23
    }
}
