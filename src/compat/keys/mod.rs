//! The keys API on v3: v2's tree of files and directories, its conditions and its codes, in transactions on flat keys.

mod call;
mod delete;
mod depth;
pub mod directory_locks;
mod get;
mod in_order;
pub mod lease;
pub mod lifetimes;
mod listing;
mod lookup;
pub mod nodes;
mod outside;
pub mod overwrite_hint;
mod refresh;
pub mod refused;
mod set;
pub mod spare_leases;
mod tree;
pub mod tree_key;

use std::sync::Arc;

use self::call::KeysCall;
use self::tree_key::TreeKey;
use super::State;
use crate::cluster::call::unless_interrupted;
use crate::common::error::{Effect, Outcome, Result};
use crate::common::status::Status;
use crate::types::keys::{KeysSettings, Operation, OwnedOperation};
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, Result as Spoken};
use crate::v3::procedure::{BoxedAnswer, Procedure};

/// Runs a keys call on v3.
pub async fn run(api: Api, state: &State, operation: Arc<OwnedOperation>) -> Result<Value> {
    let procedure = KeysProcedure::new(state, &api.config().keys, operation)?;
    let Some(directory) = procedure.queue() else { return api.run(&procedure).await };
    // The wait for the lock counts against the time of the call.
    let api = api.with_shared_deadline();
    let locking = state.directory_locks.lock(directory);
    let _lock = unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, locking).await?;
    api.run(&procedure).await
}

struct KeysProcedure<'s> {
    state: &'s State,
    operation: Arc<OwnedOperation>,
    place: TreeKey,
    /// What the flat keys begin with.
    root: String,
    effect: Effect,
    /// Whether the quorum has to agree on what is read.
    is_quorum_read: bool,
}

impl<'s> KeysProcedure<'s> {
    fn new(state: &'s State, settings: &KeysSettings, operation: Arc<OwnedOperation>) -> Result<KeysProcedure<'s>> {
        let argument = if matches!(*operation, OwnedOperation::CreateInOrder { .. }) { "dir" } else { "key" };
        let is_quorum_read = match &*operation {
            OwnedOperation::Get { options, .. } => options.quorum.unwrap_or(settings.quorum_reads),
            _ => false,
        };
        Ok(KeysProcedure {
            state,
            place: TreeKey::new(argument, settings, operation.key())?,
            root: settings.root.clone(),
            effect: operation.borrowed().effect(settings),
            is_quorum_read,
            operation,
        })
    }

    /// Where it creates in order.
    fn queue(&self) -> Option<&TreeKey> {
        matches!(*self.operation, OwnedOperation::CreateInOrder { .. }).then_some(&self.place)
    }

    async fn run_operation(&self, call: KeysCall<'_>) -> Spoken<Value> {
        match self.operation.borrowed() {
            Operation::Get { key, options } => {
                let wanted = get::Wanted {
                    recursive: options.recursive,
                    // Who wants no answer of a member that is cut off gets one on which the majority has agreed.
                    serializable: !self.is_quorum_read && !call.session.api.config().refuse_isolated,
                    is_directory: key.ends_with('/'),
                };
                get::get(call, &wanted).await
            }
            Operation::Set { options, .. } => set::set(call, self.operation.value(), options).await,
            Operation::CreateInOrder { options, .. } => in_order::create(call, &self.operation.value(), options).await,
            Operation::Delete { options, .. } => delete::run(call, options).await,
        }
    }
}

impl Procedure for KeysProcedure<'_> {
    fn effect(&self) -> Effect {
        self.effect
    }

    fn subject(&self) -> &[u8] {
        self.place.key().as_bytes()
    }

    fn asks_the_quorum(&self) -> bool {
        self.effect.is_write() || self.is_quorum_read
    }

    fn is_plain_read(&self) -> bool {
        !self.asks_the_quorum()
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a> {
        Box::pin(async move {
            let call =
                KeysCall { session, state: self.state, place: &self.place, root: &self.root, effect: self.effect };
            match self.run_operation(call).await {
                Err(Interrupted::Refused(refusal)) => {
                    Err(Interrupted::Answered(match refused::lacks_rights(&refusal) {
                        // As v2 says it, without an index.
                        Some(refused) => refused::with_a_hint(refused.at(session.endpoint, 0), &refusal),
                        None => refused::limited(refusal, session.endpoint, &self.place),
                    }))
                }
                Err(Interrupted::LeftOpen(refusal)) => {
                    let error = refused::limited(refusal, session.endpoint, &self.place);
                    let text = format!("{}; this write may be in the store all the same", error.message());
                    Err(Interrupted::Answered(error.with_message(text).with_outcome(Outcome::MaybeApplied)))
                }
                // Whether it came from etcd, nobody can say, nor what became of the write.
                Err(Interrupted::Answered(error))
                    if self.effect.is_write() && error.status() == Status::InvalidResponse =>
                {
                    Err(Interrupted::Answered(error.with_outcome(Outcome::MaybeApplied)))
                }
                other => other,
            }
        })
    }
}
