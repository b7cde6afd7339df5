//! The plain types that `capi` converts.

pub(crate) use crate::client::watcher::keys::KeysSource;
#[cfg(test)]
pub(crate) use crate::types::response::Builder;
pub(crate) use crate::types::response::{Node, Response};
pub(crate) use crate::types::{response_json, response_packed};
