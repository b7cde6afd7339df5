//! The plain types that `capi` converts.

pub(crate) use crate::types::maintenance::Alarm;
pub(crate) use crate::types::member::Member;
pub(crate) use crate::types::role::RangePermission;
