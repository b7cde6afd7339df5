//! The plain types that `capi` converts.

pub(crate) use super::acquire::Request;
pub(crate) use super::session::lost_context;
pub(crate) use crate::recipes::lock::OwnedLock;
pub(crate) use crate::recipes::mirror::replica::LocalResponse;
pub(crate) use crate::recipes::mirror::tree::{Record, Tree};
pub(crate) use crate::types::kv::txn::Fence;
pub(crate) use crate::types::value::ChangeClaim;
