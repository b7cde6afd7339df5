//! Grants the leases of puts with a TTL, and revokes those that certainly hold no key.
//!
//! The client chooses the ids. So a request is encoded before its leases exist, and a grant can be repeated at another
//! endpoint without leaving a second lease behind.
//!
//! Beside its own two round trips, such a put also revokes the leases that earlier puts have emptied (`last_puts.rs`).
//! In the background, that could overlap the application's next call, which may attach a key to one of them.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use tokio_util::sync::CancellationToken;

use super::last_puts::KeyHash;
use super::request::{KvRequest, Rewrite};
use super::{guarded, receipt};
use crate::cluster::call::unless_interrupted;
use crate::cluster::policy::{Policy, Source};
use crate::cluster::retry::Retries;
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::memory;
use crate::common::random;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::within;
use crate::rt::future::{First, first};
use crate::types::kv::response::{KvResponse, PartKind};
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_attempt::EndpointAttempt;
use crate::v3::lease::{auxiliary, emptied};
use crate::v3::procedure::{Procedure, ProcedureFuture};

/// The result of the call is already known and the lease expires anyway, so a revocation gets little time.
const REVOKE_TIMEOUT: Duration = Duration::from_secs(1);

/// How long a call that was cancelled still waits for its revocations. After a blocking call, no thread continues them
/// until the next one.
const LAST_WAIT: Duration = Duration::from_millis(20);

/// How long a put that has its response still waits for the revokes of emptied leases.
const MAX_LAG: Duration = Duration::from_millis(100);

/// A lease that is yet to be granted.
#[derive(Clone, Copy)]
pub struct NewLease {
    pub id: i64,
    ttl_seconds: i64,
    key: KeyHash,
}

impl NewLease {
    pub fn for_put(key: &[u8], ttl_seconds: i64) -> Result<NewLease> {
        Ok(NewLease { id: new_lease_id()?, ttl_seconds, key: KeyHash::of(key) })
    }
}

pub fn new_lease_id() -> Result<i64> {
    let missing = || Error::new(Status::Internal, "the system has no random numbers for the id of a lease");
    let random = random::unique().ok_or_else(missing)?;
    // Positive, and above the ids by which the keys API recognizes its own leases.
    Ok(random.cast_signed() & i64::MAX | 1 << 62)
}

pub async fn run_with_leases(api: &Api, request: &KvRequest) -> Result<Box<KvResponse>> {
    let api = &api.clone().with_shared_deadline();
    // More than the call can add, so that a backlog shrinks.
    let emptied = api.state.last_puts.take_emptied(request.leases.len() + 1);
    let revoking = emptied::revoke_all(api, &emptied);
    let mut revoking = pin!(unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, revoking));
    let mut putting = pin!(put(api, request));
    match first(putting.as_mut(), revoking.as_mut()).await {
        First::Left(result) => {
            drop(clock::timeout(MAX_LAG, revoking).await);
            result
        }
        First::Right(_) => putting.await,
    }
}

async fn put(api: &Api, request: &KvRequest) -> Result<Box<KvResponse>> {
    let mut granted = Vec::new();
    let result = grant_and_send(api, request, &mut granted).await;
    let mut unused = match &result {
        Ok(response) => unused_leases(request, response),
        Err(error) if error.outcome() == Outcome::NotApplied => granted,
        // Revoking the lease of a put that was applied would delete its key.
        Err(_) => Vec::new(),
    };
    revoke(api, &mut unused).await;
    if !unused.is_empty() {
        // The call has to return, for example because it was cancelled.
        let detached = api.with_context(None);
        let finished = CancellationToken::new();
        let on_finish = finished.clone();
        emptied::spawn(api, async move {
            revoke(&detached, &mut unused).await;
            on_finish.cancel();
        });
        let deadline = api.caller.deadline(clock::now());
        let left = deadline.map_or(LAST_WAIT, |deadline| deadline.saturating_duration_since(clock::now()));
        let _ = clock::timeout(LAST_WAIT.min(left), finished.cancelled()).await;
    }
    result
}

/// The leases of the branches that did not run.
fn unused_leases(request: &KvRequest, response: &KvResponse) -> Vec<i64> {
    if response.root.kind != PartKind::Txn {
        return Vec::new();
    }
    let added_step = if let Rewrite::FencedTxn(layout) = request.rewrite { layout.added_step() } else { None };
    request.outline.unused_leases(&response.root, added_step)
}

fn record_puts(api: &Api, request: &KvRequest, response: &KvResponse) {
    let mut unused = unused_leases(request, response);
    unused.sort_unstable();
    for lease in &request.leases {
        if unused.binary_search(&lease.id).is_err() {
            let ttl = Duration::from_secs(lease.ttl_seconds.unsigned_abs());
            api.state.last_puts.on_put(lease.key, response.root.revision, lease.id, ttl);
        }
    }
}

async fn grant_and_send(api: &Api, request: &KvRequest, granted: &mut Vec<i64>) -> Result<Box<KvResponse>> {
    let mut renamed: Option<Bytes> = None;
    for lease in &request.leases {
        let mut retries = request.receipt_write.is_some().then(Retries::for_call);
        let result = api.run_with_retries(&TtlCall::Grant(*lease), retries.as_mut()).await;
        if result.as_ref().err().is_none_or(was_interrupted_in_flight) {
            granted.push(lease.id);
        }
        if matches!(result?.response, Value::Flag(true)) {
            renamed = Some(with_ttl_as_id(renamed.as_ref().unwrap_or(&request.message), *lease)?);
        }
    }
    match renamed {
        // kine refuses the transaction of a receipt anyway.
        Some(message) if request.receipt_write.is_none() => {
            guarded::send(api, request, &Renamed { request, message }).await
        }
        _ => receipt::send(api, request).await.inspect(|response| record_puts(api, request, response)),
    }
}

/// kine takes the id of a lease for its TTL. The new id is padded to the nine bytes of the old one, so no length changes.
fn with_ttl_as_id(message: &[u8], lease: NewLease) -> Result<Bytes> {
    let varint = |number: i64| -> [u8; 9] {
        std::array::from_fn(|at| (number >> (7 * at)).to_le_bytes()[0] & 0x7f | if at < 8 { 0x80 } else { 0 })
    };
    let old = varint(lease.id);
    let mut copy = memory::copy_bytes(message, "a request")?;
    let start = message.windows(old.len()).position(|bytes| bytes == old);
    let place = start.and_then(|start| copy.get_mut(start..start + old.len()));
    place
        .ok_or_else(|| Error::new(Status::Internal, "a request lacks its lease"))?
        .copy_from_slice(&varint(lease.ttl_seconds));
    Ok(copy.into())
}

/// A request with the ids that the server has given its leases.
struct Renamed<'a> {
    request: &'a KvRequest,
    message: Bytes,
}

impl Procedure for Renamed<'_> {
    fn describe(&self) -> String {
        self.request.describe()
    }

    fn policy(&self) -> Policy<'_> {
        self.request.policy()
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let Renamed { request, message } = self;
            let response =
                attempt.send_if(request.read_set.as_deref(), request.method(), message.clone(), request.effect).await?;
            Ok(Value::Kv(Box::new(request.result(response, attempt.api.config(), attempt.endpoint.url())?)))
        })
    }
}

fn was_interrupted_in_flight(error: &Error) -> bool {
    error.status().is_interruption() && error.endpoint().is_some()
}

/// Revokes leases and removes them from the list, until a request gets no response.
async fn revoke(api: &Api, leases: &mut Vec<i64>) {
    while let Some(&id) = leases.last() {
        let api = api.with_context(within(api.caller.context.as_ref(), Some(REVOKE_TIMEOUT)));
        if api.run(&TtlCall::Revoke(id)).await.is_err_and(|error| error.status() != Status::Api) {
            return;
        }
        leases.pop();
    }
}

/// Counts as a read: it is safe to repeat, and cannot apply the caller's write. A grant tells whether the lease has got
/// its TTL as its id.
enum TtlCall {
    Grant(NewLease),
    Revoke(i64),
}

impl Procedure for TtlCall {
    fn policy(&self) -> Policy<'_> {
        Policy { source: Source::Quorum, ..Policy::of(Effect::Read) }
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            match *self {
                // If the lease exists, an earlier copy of this request was applied.
                TtlCall::Grant(NewLease { id, ttl_seconds, .. }) => {
                    let granted = auxiliary::grant(attempt, id, ttl_seconds).await?;
                    return Ok(Value::Flag(granted.is_some_and(|granted| granted.id == ttl_seconds)));
                }
                TtlCall::Revoke(id) => _ = auxiliary::revoke(attempt, id).await?,
            }
            Ok(Value::Nothing)
        })
    }
}
