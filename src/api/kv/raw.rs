//! The plain types that `capi` converts.

pub(crate) use crate::client::watcher::kv::KvSource;
pub(crate) use crate::types::kv::events::{EVENTS, Events};
pub(crate) use crate::types::kv::many::KeyList;
pub(crate) use crate::types::kv::operation::Operand;
pub(crate) use crate::types::kv::range::RangeEnd;
pub(crate) use crate::types::kv::response::{KvResponse, PageClaim, Part, PartKind, Responder, pack, pack_with_types};
