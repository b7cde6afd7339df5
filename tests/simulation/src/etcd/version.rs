//! What releases of etcd do differently, as far as the client can tell. `docs/assumptions.md` has the sources.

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

    /// Whether a compaction also erases the deletes of its own revision.
    pub fn erases_deletes(self) -> bool {
        self != Version::V3_7_4
    }

    /// Otherwise a refused watch has its own id, and any reason is given as "permission denied".
    pub(super) fn explains_refused_watches(self) -> bool {
        self != Version::V3_5_5
    }

    /// Whether a renewal, and a question about a lease or the status, needs a login.
    pub(super) fn checks_all_logins(self) -> bool {
        self == Version::V3_7_4
    }

    /// Whether `keys_only` leaves the lease out too.
    pub(super) fn reads_keys_from_index(self) -> bool {
        self == Version::V3_7_4
    }
}
