//! `Procedure`: what a call over gRPC tells `Api` about itself, and its steps, which may send several requests.

use super::endpoint_attempt::{EndpointAttempt, Result};
use crate::cluster::policy::Policy;
use crate::common::error::Effect;
use crate::common::status::Status;
use crate::rt::future::BoxFuture;
use crate::types::value::Value;

/// Boxed so that the failover code is compiled once, not for each procedure.
pub type ProcedureFuture<'a> = BoxFuture<'a, Result<Value>>;

/// The steps of a call at one endpoint. The default methods describe a read.
pub trait Procedure: Send + Sync {
    fn policy(&self) -> Policy<'_> {
        Policy::of(Effect::Read)
    }

    /// What the user may not do if etcd denies the permission, such as "put 'k'".
    fn describe(&self) -> String {
        "make this call".to_owned()
    }

    /// See `Attempt::has_fallback`.
    fn has_fallback(&self) -> bool {
        false
    }

    /// The status for refusals that the procedure does not convert itself.
    fn refusal_status(&self) -> Status {
        Status::Api
    }

    /// Whether refusals have the codes of v2, as in the keys API, and not a `RefusalCode`.
    fn has_v2_codes(&self) -> bool {
        false
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a>;
}
