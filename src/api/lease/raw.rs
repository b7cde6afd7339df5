//! The plain types that `capi` converts.

pub(crate) use crate::types::lease::{LeaseInfo, Term};
