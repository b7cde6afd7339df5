//! What all of `capi` needs besides the public interface: plain types in their inner form, and the means of callbacks.

pub(crate) use super::call::after_panic;
pub(crate) use super::client::Finished;
pub(crate) use super::future::FutureHandle;
pub(crate) use crate::client::call::{Call, PendingCall};
pub(crate) use crate::cluster::retry::is_transient;
pub(crate) use crate::cluster::trace::Trace;
pub(crate) use crate::common::error::{Error, Result};
pub(crate) use crate::common::key_value::{Entry, KeyValue, Span};
pub(crate) use crate::common::language::{self, Language};
pub(crate) use crate::common::memory;
pub(crate) use crate::common::status::Status;
pub(crate) use crate::rt::context::Context;
pub(crate) use crate::rt::{callback, clock, context_end};
pub(crate) use crate::types::packed::Packed;
pub(crate) use crate::types::value::{Kind, Output, Value};
