//! The calls that both clients make. `tests/lib/go/v3/driver/operation.go` reads them as JSON.

use std::fmt;

use base64::prelude::{BASE64_STANDARD, Engine};
use etcd_client::kv::{Relation, SortField};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The leases that exist on both servers.
pub(super) const LEASES: [i64; 3] = [1, 300, 1 << 40];

#[derive(Debug, Clone)]
pub(super) struct Call {
    pub(super) namespace: Bytes,
    pub(super) operation: Operation,
    pub(super) as_future: bool,
}

#[derive(Debug, Clone, Serialize)]
pub(super) enum Operation {
    Get(Get),
    Put(Put),
    Delete(Delete),
    Txn(Txn),
    /// Only at the start of a transaction.
    Compare(Compare),
    Compact {
        revision: i64,
        physical: bool,
    },
}

#[derive(Debug, Clone, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Range {
    pub(super) key: Bytes,
    pub(super) prefix: bool,
    pub(super) from_key: bool,
    pub(super) end: Option<Bytes>,
}

#[derive(Debug, Clone, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Get {
    pub(super) range: Range,
    pub(super) after_key: Option<Bytes>,
    pub(super) limit: usize,
    pub(super) revision: i64,
    #[serde(serialize_with = "sort_as_number")]
    pub(super) sort: Option<SortField>,
    pub(super) descending: bool,
    pub(super) serializable: bool,
    pub(super) keys_only: bool,
    pub(super) count_only: bool,
    pub(super) mod_revisions: (i64, i64),
    pub(super) create_revisions: (i64, i64),
}

#[derive(Debug, Clone, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Put {
    pub(super) key: Bytes,
    pub(super) value: Bytes,
    pub(super) lease: Option<i64>,
    pub(super) ttl_ms: Option<u64>,
    pub(super) prev_kv: bool,
    pub(super) ignore_value: bool,
    pub(super) ignore_lease: bool,
    pub(super) prev_revision: Option<i64>,
}

#[derive(Debug, Clone, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Delete {
    pub(super) range: Range,
    pub(super) prev_kv: bool,
    pub(super) prev_revision: Option<i64>,
}

#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct Txn {
    pub(super) comparisons: Vec<Operation>,
    pub(super) then: Vec<Operation>,
    pub(super) otherwise: Vec<Operation>,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct Compare {
    pub(super) range: Range,
    #[serde(serialize_with = "field_as_number")]
    pub(super) field: Field,
    #[serde(serialize_with = "relation_as_number")]
    pub(super) relation: Relation,
    pub(super) number: i64,
    pub(super) value: Bytes,
}

/// What a comparison is about. The numbers are positions in the driver's table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Field {
    Version = 1,
    CreateRevision = 2,
    ModRevision = 3,
    Value = 4,
    Lease = 5,
}

fn sort_as_number<S: Serializer>(sort: &Option<SortField>, serializer: S) -> Result<S::Ok, S::Error> {
    sort.map(|field| field as u8).serialize(serializer)
}

fn field_as_number<S: Serializer>(field: &Field, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u8(*field as u8)
}

fn relation_as_number<S: Serializer>(relation: &Relation, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u8(*relation as u8)
}

impl Operation {
    /// Visits this operation and all those inside it.
    pub(super) fn visit(&mut self, visitor: &mut dyn FnMut(&mut Operation)) {
        visitor(self);
        if let Operation::Txn(Txn { comparisons, then, otherwise }) = self {
            comparisons.iter_mut().chain(then).chain(otherwise).for_each(|inner| inner.visit(visitor));
        }
    }

    pub(super) fn range(&mut self) -> Option<&mut Range> {
        match self {
            Operation::Get(Get { range, .. })
            | Operation::Delete(Delete { range, .. })
            | Operation::Compare(Compare { range, .. }) => Some(range),
            _ => None,
        }
    }
}

impl Range {
    pub(super) fn single(key: impl Into<Bytes>) -> Range {
        Range { key: key.into(), ..Range::default() }
    }

    pub(super) fn is_single(&self) -> bool {
        !self.prefix && !self.from_key && self.end.is_none()
    }
}

/// Escaped in messages, and base64 in JSON, as Go has it.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Bytes(pub(super) Vec<u8>);

impl<T: Into<Vec<u8>>> From<T> for Bytes {
    fn from(bytes: T) -> Bytes {
        Bytes(bytes.into())
    }
}

impl AsRef<[u8]> for Bytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl fmt::Debug for Bytes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.get(..24) {
            Some(start) => write!(formatter, "\"{}...\" ({} bytes)", start.escape_ascii(), self.0.len()),
            None => write!(formatter, "\"{}\"", self.0.escape_ascii()),
        }
    }
}

impl Serialize for Bytes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&BASE64_STANDARD.encode(&self.0))
    }
}

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Bytes, D::Error> {
        let text = Option::<String>::deserialize(deserializer)?.unwrap_or_default();
        BASE64_STANDARD.decode(text).map(Bytes).map_err(D::Error::custom)
    }
}
