//! What an operator has restricted: the rights of the clients' user, and the use of a connection.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::KeyRange;

/// Each load keeps to one of these, apart from its receipts.
const GRANTED_PREFIXES: [&str; 13] = [
    "small/",
    "large/",
    "counters/",
    "lock/",
    "free/",
    "services/",
    "leased/",
    "receipts/",
    "/",
    "first",
    "fenced",
    "recovered",
    "new/",
];

/// Of this directory of the keys API, the user has rights on the contents alone.
const CONTENTS_ONLY: &str = "/contents";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rules {
    /// Whether the user may use only the prefixes of the loads. It has no effect on a cluster without users.
    pub has_narrow_rights: bool,
    /// `--max-concurrent-streams`.
    pub max_streams: Option<u32>,
    /// `MaxConnectionAge` of grpc-go: a GOAWAY comes after this time, and the accepted streams may go on.
    pub max_age_ms: Option<u64>,
}

impl Rules {
    /// Whether the clients' usual user may read and write this range.
    pub(super) fn grants(self, key: &Bytes, end: &Bytes) -> bool {
        let covers = |granted: KeyRange| granted.contains(key) && **end != [0] && *end <= granted.end;
        !self.has_narrow_rights
            || (key != CONTENTS_ONLY && GRANTED_PREFIXES.into_iter().map(KeyRange::prefix).any(covers))
    }
}
