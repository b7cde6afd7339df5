//! The steps that all keys calls share at an endpoint: sending the transaction and building the response.

use super::known_leases::Known;
use super::lease;
use super::lease::Lease;
use super::lifetimes::{Lifetimes, half_of_time_left};
use super::nodes;
use super::nodes::Nodes;
use super::refused::StoreError;
use super::state::State;
use super::tree_key::TreeKey;
use crate::common::error;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::faults;
use crate::common::status::Status;
use crate::net::deadline::MAX_SHARE;
use crate::rt::clock;
use crate::types::keys::Ttl;
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::features::Feature;
use crate::v3::watch::commits::Moment;
use crate::v3::wire::decode::index;
use crate::v3::wire::messages::request_op::Request;
use crate::v3::wire::messages::{
    KeyValue, RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest, TxnResponse,
};
use crate::v3::wire::method;

#[derive(Clone, Copy)]
pub struct KeysCall<'a> {
    pub attempt: EndpointAttempt<'a>,
    pub state: &'a State,
    pub tree_key: &'a TreeKey,
    pub root: &'a str,
    pub effect: Effect,
}

/// The result of a write.
pub struct Change {
    pub action: &'static str,
    /// The node, with the revision of the change. None if the caller wants no nodes.
    pub node: Option<KeyValue>,
    pub was_removed: bool,
    /// The node before the write.
    pub previous: Option<KeyValue>,
}

impl KeysCall<'_> {
    /// Sends the call's main transaction.
    pub async fn send_txn(&self, request: &TxnRequest) -> Result<(ResponseHeader, TxnResponse)> {
        if request.success.iter().chain(&request.failure).any(is_too_new_for_old_servers) {
            Box::pin(self.attempt.require(Feature::KeysOverV3)).await?;
        }
        let mut response: TxnResponse = self.attempt.send(method::TXN, request, self.effect).await?;
        Ok((response.header.take().unwrap_or_default(), response))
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

    /// Builds the response to an applied write. `new` is the lease of the new node.
    pub async fn report(&self, header: &ResponseHeader, change: Change, new: Option<Lease>) -> Result<Value> {
        self.state.last_in_order.lock().iter_mut().for_each(|(last, _)| last.advance(header.revision));
        // The write is in the store even if the response cannot be built.
        self.build_response(header, change, new).await.map_err(|attempt_error| match attempt_error {
            AttemptError::Answered(error) => AttemptError::Answered(error.with_outcome(Outcome::Applied)),
            other => other,
        })
    }

    async fn build_response(&self, header: &ResponseHeader, change: Change, new: Option<Lease>) -> Result<Value> {
        let previous = change.previous.as_ref().filter(|kv| ![0, new.map_or(0, |new| new.id)].contains(&kv.lease));
        let mut lifetimes = new.map(Lifetimes::from_granted).unwrap_or_default();
        if let Some(new) = new {
            self.on_attached(new, header, change.previous.as_ref()).await?;
        }
        if let Some(previous) = previous {
            self.attempt.progress.mark_applied();
            lifetimes = lifetimes.merge(match new.and_then(|new| self.keep_for_reuse(previous, new, header)) {
                Some(known) => Lifetimes::from_known(previous.lease, &known),
                None => Lifetimes::fetch_and_release(*self, previous.lease, change.was_removed).await,
            });
        }
        let nodes = Nodes { root: self.root, lifetimes: &lifetimes };
        let text_length = |kv: &KeyValue| kv.key.len().saturating_add(kv.value.len());
        let capacity = change.node.iter().chain(&change.previous).map(text_length).sum();
        let mut builder = Builder::with_text_capacity(capacity)?;
        if let Some(kv) = &change.node
            && let Some(node) = nodes.add(&mut builder, kv)?
        {
            let revision = kv.mod_revision;
            builder.set_node(if change.was_removed {
                nodes::removed(node, revision)
            } else {
                nodes::changed_at(node, revision)
            });
        }
        if let Some(kv) = &change.previous
            && let Some(node) = nodes.add(&mut builder, kv)?
        {
            builder.set_prev_node(node);
        }
        Ok(finish(self.tree_key, builder, change.action, header)?)
    }

    async fn on_attached(&self, new: Lease, header: &ResponseHeader, previous: Option<&KeyValue>) -> Result<()> {
        if !new.is_proven_by(header) {
            Box::pin(self.renew_again(new)).await?;
        }
        let mut known = Known::new(new.ttl, new.began_at.unwrap_or_else(Moment::now), header);
        let is_refresh = lease::is_refreshed(new.id, previous.map(|previous| previous.lease));
        // An earlier copy of the request may still attach the lease, whichever key has it by then.
        known.is_reusable = !self.attempt.progress.was_sent_before() && !is_refresh;
        self.state.known_leases.remember(new.id, known);
        Ok(())
    }

    /// For a used lease whose renewal has gone to a former leader. A key must not live shorter than its TTL unnoticed.
    async fn renew_again(&self, lease: Lease) -> error::Result<()> {
        self.attempt.progress.mark_applied();
        let renewing = lease::renew(self.attempt, lease.id, Ttl::from_ms(lease.ttl.saturating_mul(1000))?);
        if let Ok(Ok(Some(_))) = clock::timeout(half_of_time_left(self.attempt).min(MAX_SHARE), renewing).await {
            return Ok(());
        }
        let url = self.attempt.endpoint.url();
        let text = format!("the key was written at {url}, but the new leader has not confirmed its TTL; refresh it");
        Err(Error::new(Status::Timeout, text).at(url))
    }

    /// Returns None if the lease of the overwritten value has to be released.
    fn keep_for_reuse(&self, previous: &KeyValue, new: Lease, header: &ResponseHeader) -> Option<Known> {
        let known = self.state.known_leases.current(previous, header)?;
        let lease = Lease { id: previous.lease, ..new };
        let is_wanted = known.is_reusable && known.ttl == new.ttl && !self.state.spare_leases.was_taken(lease.id);
        (is_wanted && self.state.replaced_leases.keep(lease, known.remainder())).then_some(known)
    }
}

pub fn finish(tree_key: &TreeKey, mut builder: Builder, action: &str, header: &ResponseHeader) -> error::Result<Value> {
    faults::here(faults::Site::Decode, tree_key.key().as_bytes());
    let action = builder.add_text(action.as_bytes())?;
    builder.set_action(action);
    let response = builder.finish(index(header.revision), format!("{:x}", header.cluster_id).as_bytes())?;
    Ok(Value::Response(Box::new(response)))
}

/// An old server also ignores the range of a comparison. It then still finds the marker of a directory, which is enough
/// for a key at the top.
fn is_too_new_for_old_servers(operation: &RequestOp) -> bool {
    match &operation.request {
        Some(Request::RequestTxn(_)) => true,
        Some(Request::RequestPut(put)) => put.ignore_value || put.ignore_lease,
        _ => false,
    }
}
