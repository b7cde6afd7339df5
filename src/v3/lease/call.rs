//! The single calls about leases: grant, revoke, keep alive once, inspect and list.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;

use super::proof;
use crate::cluster::caller::Boxed;
use crate::cluster::policy::{Policy, Source};
use crate::common::error::{self, Effect, Error, Outcome};
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::{Code, Refusal};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::lease::{LeaseCall, LeaseInfo, Term};
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result, decode, decode_error};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::decode::DecodeError;
use crate::v3::wire::messages::{
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest,
    LeaseLeasesResponse, LeaseRevokeRequest, LeaseRevokeResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse,
};
use crate::v3::wire::method;
use crate::v3::{Api, kv};

/// etcd's limit. It also keeps the sums of times from overflowing.
const MAX_TTL_SECONDS: i64 = 9_000_000_000;

/// An election can come between a renewal and its proof, and a proxy may choose a better member next time.
const RENEWAL_TRIES: usize = 3;

const KEYS: &str = "the keys of a lease";

impl Api {
    /// Runs a call at the client's endpoints. Boxed, so that the failover code is not compiled into each caller.
    pub fn lease(&self, call: LeaseCall) -> Boxed<Value> {
        kv::record_native_call(self);
        let api = self.clone();
        Box::pin(async move { api.run(&call).await })
    }

    /// Like `lease`, for the application, which has no loop of its own. A write that can be repeated outlasts an election.
    pub fn lease_for_application(&self, call: LeaseCall) -> Boxed<Value> {
        kv::record_native_call(self);
        let api = self.clone();
        Box::pin(async move {
            match call {
                LeaseCall::Revoke(id) => api.revoke(id).await,
                LeaseCall::GrantRandom { .. } => Ok(api.run_guarded(&call).await?.response),
                LeaseCall::Grant { id, .. } if api.state.open_revokes.contains(id) => Err(revoke_in_flight(id)),
                _ => api.run(&call).await,
            }
        })
    }

    async fn revoke(&self, id: i64) -> error::Result<Value> {
        // Before it is sent, because the call may be dropped at any point.
        self.state.open_revokes.open(id);
        let result = self.run_guarded(&LeaseCall::Revoke(id)).await;
        let other_copies = result.as_ref().map_or_else(Error::outcome, |answered| answered.outcome);
        if other_copies != Outcome::MaybeApplied {
            self.state.open_revokes.close(id);
        }
        match result {
            // An earlier copy may have revoked it, and it is gone either way.
            Err(error) if is_not_found(&error) && other_copies == Outcome::MaybeApplied => Ok(Value::Nothing),
            result => result.map(|_| Value::Nothing),
        }
    }
}

fn revoke_in_flight(id: i64) -> Error {
    let text = format!(
        "lease {id:x} is not granted again, because a revoke of this client has got no answer, and could still end the new \
         lease and delete its keys; take another id"
    );
    Error::new(Status::InvalidArgument, text)
}

/// A call that counts as a read, and so has no outcome, but whose caller must know whether it was sent.
pub struct Traced {
    pub call: LeaseCall,
    /// Whether a request without a response may have reached a member.
    pub was_sent: AtomicBool,
}

/// Looks at the progress of an attempt however that ends.
struct Trace<'a>(&'a Progress, &'a AtomicBool);

impl Drop for Trace<'_> {
    fn drop(&mut self) {
        self.1.fetch_or(self.0.is_sent() || self.0.was_sent_before(), Ordering::Relaxed);
    }
}

impl Procedure for Traced {
    fn describe(&self) -> String {
        self.call.describe()
    }

    fn policy(&self) -> Policy<'_> {
        self.call.policy()
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let _trace = Trace(attempt.progress, &self.was_sent);
            self.call.run(attempt).await
        })
    }
}

pub fn is_not_found(error: &Error) -> bool {
    error.status() == Status::Api && RefusalCode::LeaseNotFound.is_in(error)
}

/// Converts a TTL that a server has sent.
pub(super) fn ttl(seconds: i64) -> Duration {
    Duration::from_secs(seconds.clamp(0, MAX_TTL_SECONDS).unsigned_abs())
}

impl Procedure for LeaseCall {
    fn describe(&self) -> String {
        match self {
            LeaseCall::Grant { .. } | LeaseCall::GrantRandom { .. } | LeaseCall::GrantOwn { .. } => {
                "grant a lease".to_owned()
            }
            LeaseCall::Revoke(id) => format!("revoke lease {id:x}"),
            LeaseCall::KeepAlive(id) => format!("renew lease {id:x}"),
            LeaseCall::Get { id, .. } => format!("read lease {id:x}"),
            LeaseCall::List => "list the leases".to_owned(),
        }
    }

    fn policy(&self) -> Policy<'_> {
        match self {
            LeaseCall::Grant { .. } => Policy::of(Effect::OneShotWrite),
            LeaseCall::GrantRandom { .. } | LeaseCall::Revoke(_) => Policy::of(Effect::IdempotentWrite),
            LeaseCall::GrantOwn { .. } | LeaseCall::KeepAlive(_) => {
                Policy { source: Source::Quorum, ..Policy::of(Effect::Read) }
            }
            LeaseCall::Get { .. } | LeaseCall::List => Policy::of(Effect::Read),
        }
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            // A login is slow, and must not count against the lease.
            attempt.login(None).await?;
            let (mut call, mut tries) = (*self, 1..RENEWAL_TRIES);
            loop {
                let ((method, request), sent_at) = (request(call)?, clock::uptime());
                match (attempt.send_encoded(method, request, call.policy().effect).await, call) {
                    // An earlier copy of the request was applied, at an unknown time.
                    (
                        Err(AttemptError::Refused(refusal)),
                        LeaseCall::GrantRandom { id, .. } | LeaseCall::GrantOwn { id, .. },
                    ) if RefusalCode::LeaseExists.is(&refusal) => {
                        reach(Branch::GrantFindsItsOwnLease);
                        call = LeaseCall::KeepAlive(id);
                    }
                    (Ok(response), LeaseCall::KeepAlive(_)) => {
                        let term = result(call, &attempt, method, response.clone(), sent_at)?;
                        if Box::pin(is_renewal_proven(&attempt, response)).await? {
                            return Ok(term);
                        }
                        tries.next().ok_or_else(|| proof::unproven(attempt.endpoint.url()))?;
                    }
                    // A grant passes through Raft, so it is its own proof.
                    (response, _) => return result(call, &attempt, method, response?, sent_at),
                }
            }
        })
    }
}

async fn is_renewal_proven(attempt: &EndpointAttempt<'_>, response: Bytes) -> Result<bool> {
    let (url, limit) = (attempt.endpoint.url(), attempt.api.config().max_body);
    let renewed: LeaseKeepAliveResponse = decode(url, method::LEASE_KEEP_ALIVE, response, Effect::Read, limit)?;
    Ok(proof::is_proven(&renewed.header.unwrap_or_default(), &proof::current_term(attempt).await?))
}

fn request(call: LeaseCall) -> Result<(&'static str, Bytes)> {
    Ok(match call {
        LeaseCall::Grant { id, ttl_seconds }
        | LeaseCall::GrantRandom { id, ttl_seconds }
        | LeaseCall::GrantOwn { id, ttl_seconds } => {
            (method::LEASE_GRANT, encode(&LeaseGrantRequest { id, ttl: ttl_seconds })?)
        }
        LeaseCall::Revoke(id) => (method::LEASE_REVOKE, encode(&LeaseRevokeRequest { id })?),
        LeaseCall::KeepAlive(id) => (method::LEASE_KEEP_ALIVE, encode(&LeaseKeepAliveRequest { id })?),
        LeaseCall::Get { id, with_keys } => {
            (method::LEASE_TIME_TO_LIVE, encode(&LeaseTimeToLiveRequest { id, keys: with_keys })?)
        }
        LeaseCall::List => (method::LEASE_LEASES, encode(&LeaseLeasesRequest {})?),
    })
}

fn result(
    call: LeaseCall,
    attempt: &EndpointAttempt<'_>,
    method: &str,
    response: Bytes,
    sent_at: Duration,
) -> Result<Value> {
    let (url, effect, limit) = (attempt.endpoint.url(), call.policy().effect, attempt.api.config().max_body);
    let malformed = |why: &str| decode_error(url, method, DecodeError::Malformed(why.to_owned()), effect, limit).into();
    Ok(match call {
        LeaseCall::Grant { .. } | LeaseCall::GrantRandom { .. } | LeaseCall::GrantOwn { .. } => {
            let granted: LeaseGrantResponse = decode(url, method, response, effect, limit)?;
            if granted.id == 0 || granted.ttl <= 0 {
                return Err(malformed("it grants no lease"));
            }
            Value::Object(Box::new(Term { id: granted.id, ttl: ttl(granted.ttl), sent_at }))
        }
        LeaseCall::Revoke(_) => {
            decode::<LeaseRevokeResponse>(url, method, response, effect, limit)?;
            Value::Nothing
        }
        LeaseCall::KeepAlive(id) => match decode::<LeaseKeepAliveResponse>(url, method, response, effect, limit)? {
            renewed if renewed.id != id => return Err(malformed("it is about another lease")),
            renewed if renewed.ttl <= 0 => return Err(not_found()),
            renewed => Value::Object(Box::new(Term { id, ttl: ttl(renewed.ttl), sent_at })),
        },
        LeaseCall::Get { .. } => {
            let found: LeaseTimeToLiveResponse = decode(url, method, response, effect, limit)?;
            if found.ttl < 0 {
                return Err(not_found());
            }
            let keys = keys_below(attempt.api.config().namespace.prefix(), &found.keys)?;
            Value::Object(Box::new(LeaseInfo { ttl: ttl(found.ttl), granted_ttl: ttl(found.granted_ttl), keys }))
        }
        LeaseCall::List => {
            let listed: LeaseLeasesResponse = decode(url, method, response, effect, limit)?;
            Value::Object(Box::new(memory::collect(listed.leases.iter().map(|lease| lease.id), "a list of leases")?))
        }
    })
}

/// etcd reports a missing lease to some calls by a TTL, and to the others by this refusal.
fn not_found() -> AttemptError {
    AttemptError::Refused(Refusal::new(Code::NOT_FOUND, "etcdserver: requested lease not found"))
}

fn keys_below(namespace: &[u8], keys: &[Bytes]) -> Result<Vec<Vec<u8>>> {
    let (mut list, mut allocations) = (memory::vec_with_capacity(keys.len(), KEYS)?, SmallAllocations::default());
    for key in keys.iter().filter_map(|key| key.strip_prefix(namespace)) {
        allocations.add(key.len(), KEYS)?;
        let mut copy = memory::vec_with_capacity(key.len() + 1, KEYS)?;
        copy.extend_from_slice(key);
        copy.push(0);
        list.push(copy);
    }
    Ok(list)
}
