//! Sends the operations of several calls, or of one with many keys, as one transaction.

use bytes::Bytes;

use crate::cluster::attempt::Failed;
use crate::cluster::policy::Policy;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::types::kv::range::Namespace;
use crate::types::kv::response::KvResponse;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt};
use crate::v3::kv::{BatchAnswer, KeyCall, KvRequest};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::sizer::{Sizer, Transfer};
use crate::v3::{Api, kv};

/// What bounds the response to gets.
#[derive(Clone, Copy)]
pub enum Bound<'a> {
    /// A larger one is refused.
    Bytes(usize),
    /// It is a part of so many keys.
    Part(&'a Transfer, (&'a Sizer, u64)),
}

/// `messages` are requests of this `kind`.
pub async fn send(
    api: &Api,
    kind: KeyCall,
    messages: &[Bytes],
    namespace: &Namespace,
    bound: Bound<'_>,
) -> Result<KvResponse> {
    Ok(*send_combined(api, KvRequest::combined(kind, messages, None, namespace)?, bound).await?.response)
}

/// `request` is from `KvRequest::combined`.
pub async fn send_combined(api: &Api, request: KvRequest, bound: Bound<'_>) -> Result<BatchAnswer> {
    if !request.effect.is_write() {
        return read(api, &request, bound).await;
    }
    if let Some(range) = &api.cluster().receipt_range {
        return kv::send_as_is(api, &request.with_receipt(Some(range))?).await;
    }
    // A full store or a proxy can refuse a transaction in words that leave its writes in doubt. So an empty one goes first.
    let limits = &api.state.server_limits;
    if !limits.took_writes_lately() {
        let empty = KvRequest::combined(KeyCall::SerializableGet, &[], None, &api.config().namespace)?;
        read(api, &empty, Bound::Bytes(usize::MAX)).await?;
    }
    let result = kv::send_as_is(api, &request).await;
    limits.record_writes(result.is_ok());
    result
}

/// Whether a transaction has failed for a reason that has nothing to do with its operations, or with being a transaction.
pub fn would_fail_alone(error: &Error) -> bool {
    match error.status() {
        Status::Cluster => error.list().iter().all(would_fail_alone),
        Status::Connect | Status::Dns | Status::Tls | Status::Io | Status::Timeout | Status::NoLeader => true,
        status => status.is_interruption(),
    }
}

async fn read(api: &Api, request: &KvRequest, bound: Bound<'_>) -> Result<BatchAnswer> {
    let answered = api.run_at(&api.caller.all_endpoints(), &Reads { request, bound }).await?;
    BatchAnswer::complete(answered)
}

struct Reads<'a> {
    request: &'a KvRequest,
    bound: Bound<'a>,
}

impl Procedure for Reads<'_> {
    fn describe(&self) -> String {
        self.request.describe()
    }

    fn policy(&self) -> Policy<'_> {
        self.request.policy()
    }

    fn has_fallback(&self) -> bool {
        matches!(self.bound, Bound::Part(transfer, _) if transfer.has_fallback())
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let reading = async {
                if self.request.has_operations() {
                    attempt.require_safe_cancellation().await?;
                }
                match self.bound {
                    Bound::Bytes(bytes) => self.request.send_limited(attempt, bytes).await,
                    Bound::Part(transfer, size) => {
                        Box::pin(transfer.follow(
                            (attempt.budget, attempt.progress),
                            size,
                            self.request.send_limited(attempt, usize::MAX),
                        ))
                        .await
                    }
                }
            };
            match reading.await {
                Ok(response) => Ok(Value::Kv(Box::new(response))),
                // A server that takes only gets is not a server that has failed.
                Err(why) if why.is_method_barred() || (self.request.is_serializable && why.is_of_learner()) => {
                    Err(match why {
                        AttemptError::Failed(failed) => AttemptError::Failed(Failed::Final(failed.into_error())),
                        refused => refused,
                    })
                }
                Err(why) => Err(why),
            }
        })
    }
}
