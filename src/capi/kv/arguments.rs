//! The enumerations of the native v3 API, and the arguments that calls and transactions have in common.

use std::ffi::c_char;

use crate::api::kv::raw::{Operand, RangeEnd};
use crate::api::kv::{Relation, SortField};
use crate::api::raw::{Error, Result};
use crate::ffi::strings;

/// A field of a key-value, to sort by or to compare: ETCD_KV_KEY, ETCD_KV_VERSION, ETCD_KV_CREATE_REVISION,
/// ETCD_KV_MOD_REVISION, ETCD_KV_VALUE or ETCD_KV_LEASE.
pub type etcd_kv_field = i32;

/// The key. Only for sorting.
pub const ETCD_KV_KEY: etcd_kv_field = 0;
/// The number of puts since the key was created.
pub const ETCD_KV_VERSION: etcd_kv_field = 1;
/// The revision that created the key.
pub const ETCD_KV_CREATE_REVISION: etcd_kv_field = 2;
/// The revision that last changed the key.
pub const ETCD_KV_MOD_REVISION: etcd_kv_field = 3;
/// The value. Only for sorting; etcd_kv_txn_if_value compares values.
pub const ETCD_KV_VALUE: etcd_kv_field = 4;
/// The id of the key's lease, or 0. Only for comparing.
pub const ETCD_KV_LEASE: etcd_kv_field = 5;

/// How a field in the store must relate to the operand of a comparison: ETCD_EQUAL, ETCD_GREATER, ETCD_LESS or
/// ETCD_NOT_EQUAL.
pub type etcd_compare = i32;

/// The field equals the operand.
pub const ETCD_EQUAL: etcd_compare = 0;
/// The field is greater than the operand.
pub const ETCD_GREATER: etcd_compare = 1;
/// The field is less than the operand.
pub const ETCD_LESS: etcd_compare = 2;
/// The field differs from the operand.
pub const ETCD_NOT_EQUAL: etcd_compare = 3;

/// A kind of change to a key in etcd v3: ETCD_EVENT_PUT or ETCD_EVENT_DELETE.
pub type etcd_event_type = i32;

/// The key was created or changed.
pub const ETCD_EVENT_PUT: etcd_event_type = 0;
/// The key was deleted, or its lease ended.
pub const ETCD_EVENT_DELETE: etcd_event_type = 1;

/// A kind of alarm that a member of etcd v3 can raise: ETCD_ALARM_NONE, ETCD_ALARM_NOSPACE or ETCD_ALARM_CORRUPT.
pub type etcd_alarm_type = i32;

/// No alarm.
pub const ETCD_ALARM_NONE: etcd_alarm_type = 0;
/// The member's database has exceeded its quota.
pub const ETCD_ALARM_NOSPACE: etcd_alarm_type = 1;
/// The member's data differs from that of the others.
pub const ETCD_ALARM_CORRUPT: etcd_alarm_type = 2;

pub(crate) fn sort_field(field: etcd_kv_field) -> Result<SortField> {
    match field {
        ETCD_KV_KEY => Ok(SortField::Key),
        ETCD_KV_VERSION => Ok(SortField::Version),
        ETCD_KV_CREATE_REVISION => Ok(SortField::CreateRevision),
        ETCD_KV_MOD_REVISION => Ok(SortField::ModRevision),
        ETCD_KV_VALUE => Ok(SortField::Value),
        _ => Err(unexpected("field", field, "ETCD_KV_KEY, _VERSION, _CREATE_REVISION, _MOD_REVISION or _VALUE")),
    }
}

pub(crate) fn operand(field: etcd_kv_field, number: i64) -> Result<Operand> {
    match field {
        ETCD_KV_VERSION => Ok(Operand::Version(number)),
        ETCD_KV_CREATE_REVISION => Ok(Operand::CreateRevision(number)),
        ETCD_KV_MOD_REVISION => Ok(Operand::ModRevision(number)),
        ETCD_KV_LEASE => Ok(Operand::Lease(number)),
        ETCD_KV_VALUE => Err(Error::invalid_argument("field", "a value is not a number; use «etcd_kv_txn_if_value»")),
        _ => Err(unexpected("field", field, "ETCD_KV_VERSION, _CREATE_REVISION, _MOD_REVISION or _LEASE")),
    }
}

pub(crate) fn relation(compare: etcd_compare) -> Result<Relation> {
    match compare {
        ETCD_EQUAL => Ok(Relation::Equal),
        ETCD_GREATER => Ok(Relation::Greater),
        ETCD_LESS => Ok(Relation::Less),
        ETCD_NOT_EQUAL => Ok(Relation::NotEqual),
        _ => Err(unexpected("compare", compare, "ETCD_EQUAL, ETCD_GREATER, ETCD_LESS or ETCD_NOT_EQUAL")),
    }
}

#[cold]
fn unexpected(argument: &str, number: i32, allowed: &str) -> Error {
    Error::invalid_argument(argument, format_args!("is {number}, but must be {allowed}"))
}

pub(crate) unsafe fn range_end<'a>(range_end: *const c_char, len: usize) -> Result<RangeEnd<'a>> {
    match len {
        strings::PREFIX if range_end.is_null() => Ok(RangeEnd::Prefix),
        strings::PREFIX => Err(Error::invalid_argument("range_end", "must be NULL if its length is ETCD_PREFIX")),
        _ => strings::bytes("range_end", range_end, len).map(RangeEnd::Key),
    }
}
