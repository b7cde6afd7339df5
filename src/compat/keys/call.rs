//! What every keys call has in common at the endpoint that it is carried out at.

use std::time::{Duration, Instant};

use super::lifetimes::Lifetimes;
use super::nodes;
use super::nodes::Nodes;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::common::error::{Effect, Outcome};
use crate::common::faults;
use crate::compat::State;
use crate::rt::clock;
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3;
use crate::v3::decode::index;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, Result};
use crate::v3::messages::{KeyValue, RangeRequest, RangeResponse, ResponseHeader, TxnRequest, TxnResponse};

/// So long a write that has been carried out may wait for what its answer tells besides.
const LONGEST_AFTERMATH: Duration = Duration::from_millis(500);

#[derive(Clone, Copy)]
pub struct KeysCall<'a> {
    pub session: EndpointSession<'a>,
    pub state: &'a State,
    pub place: &'a TreeKey,
    pub root: &'a str,
    pub effect: Effect,
}

/// What a write has done.
pub struct Change {
    pub action: &'static str,
    /// With the revision at which it was changed; None where the caller wants to know no more.
    pub node: Option<KeyValue>,
    pub was_removed: bool,
    /// What was there.
    pub previous: Option<KeyValue>,
}

impl KeysCall<'_> {
    /// The transaction that the call is about.
    pub async fn send_txn(&self, request: &TxnRequest) -> Result<(ResponseHeader, TxnResponse)> {
        let mut answer: TxnResponse = self.session.send(v3::method::TXN, request, self.effect).await?;
        Ok((answer.header.take().unwrap_or_default(), answer))
    }

    pub fn refuse(&self, refused: StoreError, header: &ResponseHeader) -> Interrupted {
        Interrupted::Answered(refused.at(self.session.endpoint, index(header.revision)))
    }

    /// The root can be neither written nor deleted. Only the store's index has to be asked for.
    pub async fn refuse_at_the_root(&self, refused: StoreError) -> Interrupted {
        let request = RangeRequest { key: self.place.directory(), keys_only: true, ..Default::default() };
        match self.session.send_auxiliary::<RangeResponse>(v3::method::RANGE, &request).await {
            Ok(answer) => self.refuse(refused, &answer.header.unwrap_or_default()),
            Err(stop) => stop,
        }
    }

    /// The answer to a write that has been carried out. `new` is the lifetime of the node.
    pub async fn report(&self, header: &ResponseHeader, change: Change, new: Lifetimes) -> Result<Value> {
        // Whatever keeps the answer from the caller, the write is in the store.
        self.tell_all(header, change, new).await.map_err(|stop| match stop {
            Interrupted::Answered(error) => Interrupted::Answered(error.with_outcome(Outcome::Applied)),
            other => other,
        })
    }

    async fn tell_all(&self, header: &ResponseHeader, change: Change, new: Lifetimes) -> Result<Value> {
        let previous = change.previous.as_ref().filter(|kv| !new.knows(kv.lease));
        let before = self.lifetimes_before(previous, change.was_removed).await;
        let lifetimes = new.and(before);
        let nodes = Nodes { root: self.root, lifetimes: &lifetimes };
        let of_texts = |kv: &KeyValue| kv.key.len().saturating_add(kv.value.len());
        let capacity = change.node.iter().chain(&change.previous).map(of_texts).sum();
        let mut builder = Builder::with_text_capacity(capacity)?;
        if let Some(kv) = &change.node
            && let Some(node) = nodes.add(&mut builder, kv)?
        {
            let revision = kv.mod_revision;
            builder.set_node(if change.was_removed {
                nodes::removed(node, revision)
            } else {
                node.changed_at(revision)
            });
        }
        if let Some(kv) = &change.previous
            && let Some(node) = nodes.add(&mut builder, kv)?
        {
            builder.set_prev_node(node);
        }
        self.finish(builder, change.action, header)
    }

    pub fn finish(&self, mut builder: Builder, action: &str, header: &ResponseHeader) -> Result<Value> {
        faults::here(faults::Site::Decode, self.place.key().as_bytes());
        let action = builder.add_text(action.as_bytes())?;
        builder.set_action(action);
        let response = builder.finish(index(header.revision), format!("{:x}", header.cluster_id).as_bytes())?;
        Ok(Value::Response(Box::new(response)))
    }

    /// When that would have ended which was there before a write. The write has been carried out, so nothing that fails now may
    /// keep its answer from the caller.
    async fn lifetimes_before(&self, previous: Option<&KeyValue>, was_removed: bool) -> Lifetimes {
        let Some(previous) = previous.filter(|previous| previous.lease != 0) else { return Lifetimes::default() };
        self.session.progress.carried_out();
        let left = self.session.budget.deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()) / 2);
        let patience = left.map_or(LONGEST_AFTERMATH, |left| left.min(LONGEST_AFTERMATH));
        let asking = Lifetimes::ask_of_left(self.session, &self.state.spare_leases, previous, was_removed);
        clock::timeout(patience, asking).await.ok().and_then(Result::ok).unwrap_or_default()
    }
}
