//! The plain types that `capi` converts.

pub(crate) use crate::recipes::mirror::tree::{Record, Tree};
