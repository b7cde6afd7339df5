//! Where the updates of a key find its chain, and what they exchange with it. `recipes/stm/chain.rs` runs a chain.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use tokio::sync::{mpsc, oneshot};

use crate::cluster::batch_progress::BatchProgress;
use crate::common::error::Error;
use crate::common::key_value::KeyValue;
use crate::common::mutex::Mutex;
use crate::rt::context::Context;
use crate::types::kv::response::Responder;
use crate::types::kv::txn::Fence;

#[derive(Default)]
pub struct Chains(Mutex<HashMap<ChainId, mpsc::UnboundedSender<Waiter>>>);

/// What updates must have in common to share a commit.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct ChainId {
    pub key: Vec<u8>,
    pub fence: Option<Arc<Fence>>,
    /// The logarithm of the timeout, with receipts. A commit then fails over in time for the latest deadline of its
    /// updates, which would be too late for a much earlier one.
    pub deadline_bucket: Option<u32>,
}

/// An update that waits for a value. Dropping this lets it read from etcd.
pub struct Waiter {
    pub deadline: Option<Instant>,
    pub offer: oneshot::Sender<Offer>,
}

/// The value for an update's function. Dropping `reply` lets the chain go on without it.
pub struct Offer {
    pub value: Option<KeyValue>,
    /// Of the read on which the chain has built the value.
    pub revision: i64,
    pub responder: Responder,
    pub endpoint: Option<Arc<str>>,
    pub reply: oneshot::Sender<Proposal>,
}

/// The result of an update's function.
pub struct Proposal {
    /// None if it has changed nothing.
    pub value: Option<KeyValue>,
    pub context: Option<Context>,
    /// The chain sets the commit that it is about to send, or the update sets None when it leaves. The first one wins.
    pub commit: Arc<OnceLock<Option<Arc<BatchProgress>>>>,
    pub verdict: oneshot::Sender<Verdict>,
}

#[derive(Clone)]
pub enum Verdict {
    Committed {
        revision: i64,
        responder: Responder,
    },
    /// The commit may have been applied.
    Failed(Error),
    RunAgain,
    /// The update runs again outside the chain, where it gets a result of its own.
    RunAlone,
}

/// The waiters of a chain. Updates can join until it is dropped.
pub struct Waiters {
    chains: Arc<Chains>,
    id: ChainId,
    pub queue: mpsc::UnboundedReceiver<Waiter>,
}

impl Chains {
    pub fn contains(&self, id: &ChainId) -> bool {
        self.0.lock().contains_key(id)
    }

    /// Returns None if the chain exists already.
    pub fn add(self: &Arc<Chains>, id: ChainId) -> Option<Waiters> {
        let mut chains = self.0.lock();
        let Entry::Vacant(entry) = chains.entry(id.clone()) else { return None };
        let (sender, queue) = mpsc::unbounded_channel();
        entry.insert(sender);
        Some(Waiters { chains: self.clone(), id, queue })
    }

    /// Returns None if there is no such chain.
    pub fn join(&self, id: &ChainId, deadline: Option<Instant>) -> Option<oneshot::Receiver<Offer>> {
        let chain = self.0.lock().get(id)?.clone();
        let (offer, offered) = oneshot::channel();
        chain.send(Waiter { deadline, offer }).ok().map(|()| offered)
    }
}

impl Drop for Waiters {
    fn drop(&mut self) {
        self.chains.0.lock().remove(&self.id);
    }
}
