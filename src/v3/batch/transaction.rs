//! Sends operations on single keys as one transaction, and remembers what the servers take.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::cluster::attempt::Failed;
use crate::common::error::{Effect, Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::grpc::stream::SHARED_WINDOW;
use crate::rt::clock;
use crate::types::kv::response::KvResponse;
use crate::types::kv::txn::MAX_OPERATIONS;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt};
use crate::v3::kv::{KeyCall, KvRequest};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::{Api, kv, refusal};

/// A larger response would hold up the other calls on its connection.
pub const MAX_BATCH_RESPONSE: usize = SHARED_WINDOW as usize;

/// More than the response to a write takes, and than the header of a transaction's.
const RESPONSE_PER_WRITE: usize = 64;

/// How long a transaction that has succeeded vouches for the next.
const PROOF_LASTS: Duration = Duration::from_secs(5);

/// What one transaction may hold.
pub struct Room {
    pub operations: usize,
    pub bytes: usize,
}

/// etcd tells its limits only by refusing a request. They are never raised again, which costs at most some speed.
pub struct ServerLimits {
    operations: AtomicUsize,
    bytes: AtomicUsize,
    /// When a transaction of writes has last succeeded.
    took_writes_at: Mutex<Option<Instant>>,
}

impl Default for ServerLimits {
    fn default() -> ServerLimits {
        ServerLimits { operations: MAX_OPERATIONS.into(), bytes: usize::MAX.into(), took_writes_at: Mutex::default() }
    }
}

impl ServerLimits {
    pub(super) fn room(&self, api: &Api, kind: KeyCall) -> Room {
        let operations = self.operations.load(Ordering::Relaxed);
        if !kind.is_write() {
            return Room { operations, bytes: usize::MAX };
        }
        // A response above the client's own limit would leave all these writes in doubt.
        let operations = operations.min(api.config().max_body / RESPONSE_PER_WRITE);
        let receipts = usize::from(api.cluster().receipt_range.is_some());
        Room { operations: operations.saturating_sub(receipts), bytes: self.bytes.load(Ordering::Relaxed) }
    }

    /// Returns whether the error has shown a limit, so that a smaller transaction may succeed.
    pub(super) fn learn(&self, error: &Error, kind: KeyCall, messages: &[Bytes]) -> bool {
        if RefusalCode::TooManyOps.is_in(error) {
            self.operations.fetch_min(messages.len() * 2 / 3, Ordering::Relaxed);
        } else if kind.is_write() && RefusalCode::RequestTooLarge.is_in(error) {
            self.bytes.fetch_min(messages.iter().map(Bytes::len).sum::<usize>() / 2, Ordering::Relaxed);
        } else {
            return false;
        }
        true
    }
}

/// `messages` are requests of this `kind`. `max_response` limits the response to gets.
pub async fn send(api: &Api, kind: KeyCall, messages: &[Bytes], max_response: usize) -> Result<KvResponse> {
    let request = KvRequest::combined(kind, messages, &api.config().namespace)?;
    if !kind.is_write() {
        return read(api, &request, max_response).await;
    }
    if let Some(range) = &api.cluster().receipt_range {
        return Ok(*kv::send_with_receipt(api, &request.with_receipt(Some(range))?).await?);
    }
    // A full store or a proxy can refuse a transaction in words that leave its writes in doubt. So an empty one goes first.
    let took_writes_at = &api.state.server_limits.took_writes_at;
    if took_writes_at.lock().is_none_or(|at| clock::since(at) > PROOF_LASTS) {
        let empty = KvRequest::combined(KeyCall::SerializableGet, &[], &api.config().namespace)?;
        read(api, &empty, max_response).await?;
    }
    let result = api.run(&request).await.and_then(Box::<KvResponse>::try_from);
    *took_writes_at.lock() = result.is_ok().then(clock::read);
    Ok(*result?)
}

/// Whether a transaction has failed for a reason that has nothing to do with its operations, or with being a transaction.
pub fn would_fail_alone(error: &Error) -> bool {
    match error.status() {
        Status::Cluster => error.list().iter().all(would_fail_alone),
        Status::Connect | Status::Dns | Status::Tls | Status::Io | Status::Timeout | Status::NoLeader => true,
        status => status.is_interruption(),
    }
}

async fn read(api: &Api, request: &KvRequest, max_response: usize) -> Result<KvResponse> {
    Ok(*Box::<KvResponse>::try_from(api.run(&Reads { request, max_response }).await?)?)
}

struct Reads<'a> {
    request: &'a KvRequest,
    max_response: usize,
}

impl Procedure for Reads<'_> {
    fn describe(&self) -> String {
        self.request.describe()
    }

    fn effect(&self) -> Effect {
        Effect::Read
    }

    fn subject(&self) -> &[u8] {
        self.request.subject()
    }

    fn needs_quorum(&self) -> bool {
        self.request.needs_quorum()
    }

    fn is_plain_read(&self) -> bool {
        self.request.is_plain_read()
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let reading = async {
                if self.request.has_operations() {
                    attempt.require_safe_cancellation().await?;
                }
                self.request.send_limited(attempt, self.max_response).await
            };
            match reading.await {
                Ok(response) => Ok(Value::Kv(Box::new(response))),
                // A server that takes only gets is not a server that has failed.
                Err(why) if why.is_method_barred() || (self.is_plain_read() && is_of_learner(&why)) => Err(match why {
                    AttemptError::Failed(failed) => AttemptError::Failed(Failed::Final(failed.into_error())),
                    refused => refused,
                }),
                Err(why) => Err(why),
            }
        })
    }
}

fn is_of_learner(why: &AttemptError) -> bool {
    matches!(why, AttemptError::Failed(Failed::NotSent(error))
        if refusal::code_of_failure(error) == Some(RefusalCode::NotSupportedForLearner))
}
