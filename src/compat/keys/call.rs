//! The steps that all keys calls share at an endpoint: sending the transaction and building the response.

use std::pin::pin;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU32, Ordering};
use std::time::{Duration, Instant};

use super::format::Reason;
use super::held_lease::{HeldLease, is_aged};
use super::inheritance::Inheritance;
use super::lease::Lease;
use super::lifetimes::Lifetimes;
use super::nodes;
use super::nodes::Nodes;
use super::refused::StoreError;
use super::state::State;
use super::tree_key::TreeKey;
use crate::cluster::attempt::Failed;
use crate::cluster::caller::interruption;
use crate::cluster::config::DEFAULT_MAX_BODY;
use crate::common::error;
use crate::common::error::{Effect, Finding, Outcome};
use crate::common::faults;
use crate::common::mutex::Mutex;
use crate::net::deadline::Budget;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::keys::{OwnedOperation, Ttl};
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::features::Feature;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::decode::index;
use crate::v3::wire::messages::request_op::Request;
use crate::v3::wire::messages::{
    KeyValue, PutRequest, RangeRequest, RangeResponse, ResponseHeader, TxnRequest, TxnResponse,
};
use crate::v3::wire::method;

/// How often a write takes another lease because its own has ended, as a short one can during an election.
const MAX_LOST_LEASES: u32 = 2;

#[derive(Clone, Copy)]
pub struct KeysCall<'a> {
    pub attempt: EndpointAttempt<'a>,
    pub state: &'a State,
    pub notes: &'a Notes,
    pub operation: &'a OwnedOperation,
    pub tree_key: &'a TreeKey,
    pub root: &'a str,
    pub effect: Effect,
    /// Whether it is a get that fails rather than guess a TTL.
    pub requires_ttls: bool,
    /// The lease that the write attaches, or 0.
    pub lease: i64,
}

/// What outlasts the attempts of a call.
pub struct Notes {
    pub started: Instant,
    /// How often other clients have taken the names that an in-order create has offered, or have changed a tree that was
    /// to move.
    pub conflicts: AtomicU32,
    /// Whether a set has taken the name that an in-order create needs.
    pub is_name_taken: AtomicBool,
    /// Whether a get has read a key whose lease was gone a moment later.
    pub has_outdated_key: AtomicBool,
    /// Whether a get has its keys, and waits for their TTLs.
    pub awaits_ttls: AtomicBool,
    /// How often the update of a directory may have renewed its lease, which the failover does not count as a write.
    pub renewals: AtomicU32,
    /// The leases that the copies of a guarded overwrite have named.
    pub leases_sent: Mutex<Vec<Lease>>,
    /// The lease of an overwrite whose guard has failed, for the set that follows.
    spare_lease: Mutex<Option<Lease>>,
    /// What that overwrite has learnt of its directory, which can take the set four round trips.
    pub inheritance: Mutex<Option<Inheritance>>,
    /// The mod revision of the node that the write has replaced, or 0.
    pub replaced_revision: AtomicI64,
}

impl Notes {
    pub fn new() -> Notes {
        Notes {
            started: clock::now(),
            conflicts: AtomicU32::new(0),
            is_name_taken: AtomicBool::new(false),
            has_outdated_key: AtomicBool::new(false),
            awaits_ttls: AtomicBool::new(false),
            renewals: AtomicU32::new(0),
            leases_sent: Mutex::default(),
            spare_lease: Mutex::default(),
            inheritance: Mutex::default(),
            replaced_revision: AtomicI64::new(0),
        }
    }
}

pub enum Written {
    Change(Change),
    /// The response of an update whose key has turned out to be a directory, which had no use for the lease of a file.
    WithoutLease(Value),
}

/// The result of a write.
pub struct Change {
    pub action: &'static str,
    pub header: ResponseHeader,
    /// The node, with the revision of the change.
    pub node: KeyValue,
    pub was_removed: bool,
    /// The node before the write.
    pub previous: Option<KeyValue>,
}

impl Change {
    pub fn created(action: &'static str, header: ResponseHeader, put: PutRequest) -> Change {
        let PutRequest { key, value, lease, .. } = put;
        let revision = header.revision;
        let node = KeyValue { key, value, lease, create_revision: revision, mod_revision: revision, version: 1 };
        Change { action, header, node, was_removed: false, previous: None }
    }
}

impl<'a> KeysCall<'a> {
    pub fn has_final_slash(&self) -> bool {
        self.operation.key().ends_with('/')
    }

    pub fn wants_nodes(&self) -> bool {
        !matches!(self.operation, OwnedOperation::Set { options, .. } if options.no_value_on_success)
    }

    pub fn ttl(&self) -> Option<Ttl> {
        match self.operation {
            OwnedOperation::Set { options, .. } => options.ttl,
            OwnedOperation::CreateInOrder { options, .. } => options.ttl,
            OwnedOperation::Get { .. } | OwnedOperation::Delete { .. } => None,
        }
    }

    pub fn time_left(&self) -> Option<Duration> {
        Some(self.attempt.budget.deadline?.saturating_duration_since(clock::now()))
    }

    /// Gives up on work that the call can do without. A timeout would begin again after a stall, and outlast the deadline.
    pub async fn within<T>(&self, limit: Duration, work: impl Future<Output = T>) -> Option<T> {
        let end = interruption(None, &self.attempt.api.cluster().closed, clock::now().checked_add(limit));
        match first(pin!(work), pin!(end)).await {
            First::Left(output) => Some(output),
            First::Right(_) => None,
        }
    }

    /// Like `within`, for a write that has been applied. The work gets at most half of the time that is left.
    pub async fn after_write<T>(&self, limit: Duration, work: impl Future<Output = T>) -> Option<T> {
        let limit = self.time_left().map_or(limit, |left| limit.min(left / 2));
        // Until then, the failover has no reason to send the write elsewhere.
        self.attempt.progress.set_due_at(clock::now() + limit);
        self.within(limit, work).await
    }

    /// Runs `apply`, with an empty lease if there is a TTL, and builds the response. `apply` may replace that in `held`.
    pub async fn write<F: Future<Output = Result<Written>>>(
        self,
        ttl: Option<Ttl>,
        reason: Reason,
        held: &HeldLease,
        apply: impl Fn(KeysCall<'a>) -> F,
    ) -> Result<Value> {
        let Some(ttl) = ttl else {
            return match apply(self).await? {
                Written::Change(change) => self.report(change, None).await,
                Written::WithoutLease(response) => Ok(response),
            };
        };
        let progress = self.attempt.progress;
        let mut lost_leases = 0;
        loop {
            let spare = self.notes.spare_lease.lock().take();
            let lease = match spare {
                Some(spare) if !is_aged(&spare) => spare,
                _ => Box::pin(self.state.lease_pool.take(self, ttl, reason)).await?,
            };
            let was_in_doubt = progress.was_sent_before();
            let is_to_be_resent = || progress.was_sent_before() && !was_in_doubt;
            held.set(lease);
            let result = apply(KeysCall { lease: lease.id, ..self }).await;
            let lease = held.get().unwrap_or(lease);
            match result {
                Ok(Written::Change(change)) => return self.report(change, Some(lease)).await,
                Ok(Written::WithoutLease(response)) => {
                    self.state.lease_pool.on_unneeded(self.attempt, lease);
                    return Ok(response);
                }
                Err(AttemptError::Answered(error)) if error.finding() == Some(Finding::GuardFailed) => {
                    *self.notes.spare_lease.lock() = Some(lease);
                    return Err(error.into());
                }
                // If its first copy was applied, another client may be revoking that lease.
                Err(AttemptError::Failed(Failed::Unknown(_))) if is_to_be_resent() => {}
                Err(AttemptError::Refused(refusal))
                    if RefusalCode::LeaseNotFound.is(&refusal) && lost_leases < MAX_LOST_LEASES =>
                {
                    lost_leases += 1;
                }
                Err(attempt_error) => {
                    if attempt_error.is_not_applied() {
                        self.state.lease_pool.give_back(self.attempt, lease);
                    }
                    return Err(attempt_error);
                }
            }
        }
    }

    pub async fn require_current_server(&self) -> Result<()> {
        Box::pin(self.attempt.require(Feature::KeysOverV3)).await
    }

    /// Sends a transaction that may apply the call.
    pub async fn send_txn(&self, request: &TxnRequest) -> Result<(ResponseHeader, TxnResponse)> {
        if is_too_new_for_old_servers(request) {
            self.require_current_server().await?;
        }
        let mut max_response = self.attempt.api.config().max_body;
        if !self.wants_nodes() {
            // A previous value that the caller has not asked for must not fail the write.
            max_response = max_response.max(DEFAULT_MAX_BODY);
        }
        let budget = &Budget { caller_resends: self.lease != 0, ..*self.attempt.budget };
        let attempt = EndpointAttempt { budget, ..self.attempt };
        let mut response: TxnResponse = attempt.send_up_to(method::TXN, request, self.effect, max_response).await?;
        if !response.succeeded {
            // The next try gets a share of its own.
            attempt.progress.mark_prepared(clock::now());
        }
        let header = response.header.take().unwrap_or_default();
        if self.effect.is_write() {
            self.record_quorum(&header);
        }
        Ok((header, response))
    }

    /// For a response that has just arrived, and has needed the quorum.
    pub fn record_quorum(&self, header: &ResponseHeader) {
        self.attempt.endpoint.health().last_quorum.record(clock::now(), header.revision);
    }

    pub fn refuse(&self, store_error: StoreError, header: &ResponseHeader) -> AttemptError {
        AttemptError::Answered(store_error.at(self.attempt.endpoint, index(header.revision)))
    }

    /// Refuses a write or delete of the root. A request is needed only for the store's index.
    pub async fn refuse_root(&self, store_error: StoreError) -> AttemptError {
        let request = RangeRequest { key: self.tree_key.directory(), keys_only: true, ..Default::default() };
        match self.attempt.send_auxiliary::<RangeResponse>(method::RANGE, &request).await {
            Ok(response) => self.refuse(store_error, &response.header.unwrap_or_default()),
            Err(attempt_error) => attempt_error,
        }
    }

    /// Builds the response to an applied write. `lease` is that of the new node.
    pub async fn report(&self, mut change: Change, lease: Option<Lease>) -> Result<Value> {
        let lifetimes = self.settle(&mut change, lease).await?;
        self.respond(&change, &lifetimes, &lifetimes)
    }

    /// Records an applied write, and returns the lifetimes of its nodes.
    pub async fn settle(&self, change: &mut Change, lease: Option<Lease>) -> Result<Lifetimes> {
        self.on_applied(change);
        self.state.lease_pool.on_written(*self, change, lease).await.map_err(as_applied)
    }

    pub fn on_applied(&self, change: &Change) {
        self.attempt.progress.mark_applied();
        let replaced_revision = change.previous.as_ref().map_or(0, |previous| previous.mod_revision);
        self.notes.replaced_revision.store(replaced_revision, Ordering::Relaxed);
        if let Some((last, _)) = &mut *self.state.last_in_order.lock() {
            last.advance(change.header.revision);
        }
    }

    /// Takes the lifetimes of the new node and of the previous one.
    pub fn respond(&self, change: &Change, after: &Lifetimes, before: &Lifetimes) -> Result<Value> {
        self.build_response(change, after, before).map_err(|error| as_applied(error.into()))
    }

    fn build_response(&self, change: &Change, after: &Lifetimes, before: &Lifetimes) -> error::Result<Value> {
        if !self.wants_nodes() {
            return finish(self.tree_key, Builder::with_text_capacity(0)?, change.action, &change.header);
        }
        let nodes_with = |lifetimes| Nodes { root: self.root, lifetimes };
        let text_length = |kv: &KeyValue| kv.key.len().saturating_add(kv.value.len());
        let capacity = text_length(&change.node).saturating_add(change.previous.as_ref().map_or(0, text_length));
        let mut builder = Builder::with_text_capacity(capacity)?;
        if let Some(node) = nodes_with(after).add(&mut builder, &change.node)? {
            let revision = change.node.mod_revision;
            builder.set_node(if change.was_removed {
                nodes::removed(node, revision)
            } else {
                nodes::changed_at(node, revision)
            });
        }
        if let Some(kv) = &change.previous
            && let Some(node) = nodes_with(before).add(&mut builder, kv)?
        {
            builder.set_prev_node(node);
        }
        finish(self.tree_key, builder, change.action, &change.header)
    }
}

/// The write is in the store even if its response cannot be built.
fn as_applied(attempt_error: AttemptError) -> AttemptError {
    match attempt_error {
        AttemptError::Answered(error) => AttemptError::Answered(error.with_outcome(Outcome::Applied)),
        other => other,
    }
}

pub fn finish(tree_key: &TreeKey, mut builder: Builder, action: &str, header: &ResponseHeader) -> error::Result<Value> {
    faults::here(faults::Site::Decode, tree_key.key().as_bytes());
    let action = builder.add_text(action.as_bytes())?;
    builder.set_action(action);
    let response = builder.finish(index(header.revision), format!("{:x}", header.cluster_id).as_bytes())?;
    Ok(Value::Response(Box::new(response)))
}

/// An old server also ignores the range of a comparison. It then still finds the marker of a directory, which is enough.
/// And it ignores the comparison of a lease, but none of its directories has a TTL.
fn is_too_new_for_old_servers(request: &TxnRequest) -> bool {
    let keeps_value = |request: &Request| matches!(request, Request::RequestPut(put) if put.ignore_value);
    request.success.iter().any(|operation| operation.request.as_ref().is_some_and(keeps_value))
}
