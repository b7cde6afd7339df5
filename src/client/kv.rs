//! The calls about key-values and leases. They speak v3 whatever protocol the client uses for its other calls.

use super::Client;
use super::admission::Queue;
use super::call::Call;
use super::dispatcher::Dispatcher;
use crate::cluster::caller::Boxed;
use crate::common::error::Result;
use crate::rt::lane::admission::AnsweredBy;
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::types::lease::LeaseCall;
use crate::types::value::Value;
use crate::v3::kv::KvRequest;
use crate::v3::procedure::Procedure;
use crate::v3::{kv, lease};

impl Client {
    /// Encodes a call. The request borrows nothing from the caller.
    pub fn kv_request(&self, call: &KvCall<'_>) -> Result<KvRequest> {
        KvRequest::new(call, &self.cluster.config.namespace)
    }

    pub fn kv_call(&self, call: &KvCall<'_>) -> Result<Call<Box<KvResponse>>> {
        let request = self.kv_request(call)?;
        let answered_by = if request.is_serializable { AnsweredBy::Member } else { AnsweredBy::Cluster };
        let call =
            Call::new(
                request.effect.is_write(),
                |dispatcher| async move { kv::run(&dispatcher.into_v3(), &request).await },
            );
        Ok(call.in_queue(Queue::Native(answered_by)))
    }
}

impl Dispatcher {
    pub fn lease(&self, call: LeaseCall) -> Boxed<Value> {
        lease::run(self.v3(), call)
    }
}

/// `convert` turns the call's value into its result.
pub fn lease_call<T: 'static>(call: LeaseCall, convert: fn(Value) -> Result<T>) -> Call<T> {
    Call::new(call.effect().is_write(), move |dispatcher| async move { convert(dispatcher.lease(call).await?) })
        .native()
}
