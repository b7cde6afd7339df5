//! The keys API on v3: v2's tree of files and directories, its conditions and its codes, in transactions on flat keys.

pub mod call;
pub mod delete;
pub mod depth;
pub mod directory_locks;
pub mod get;
pub mod in_order;
pub mod lease;
pub mod lifetimes;
pub mod listing;
pub mod lookup;
pub mod nodes;
pub mod outside;
pub mod overwrite_hint;
pub mod refresh;
pub mod refused;
pub mod set;
pub mod spare_leases;
pub mod tree;
pub mod tree_key;

use std::sync::Arc;

use self::call::Call;
use self::tree_key::Place;
use super::State;
use crate::cluster::call::unless_interrupted;
use crate::common::error::{Effect, Outcome, Result};
use crate::common::status::Status;
use crate::types::keys::{KeysSettings, Operation, OwnedOperation};
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_session::{Conversation, Result as Spoken, Stop};
use crate::v3::procedure::{Procedure, Told};

/// Runs a keys call on v3.
pub async fn run(api: Api, state: &State, operation: Arc<OwnedOperation>) -> Result<Value> {
    let procedure = KeysProcedure::new(state, &api.config().keys, operation)?;
    let Some(directory) = procedure.queue() else { return api.run(&procedure).await };
    // The wait for the lock counts against the time of the call.
    let api = api.for_several();
    let locking = state.directory_locks.take(directory);
    let _lock = unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, locking).await?;
    api.run(&procedure).await
}

struct KeysProcedure<'s> {
    state: &'s State,
    operation: Arc<OwnedOperation>,
    place: Place,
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
            place: Place::new(argument, settings, operation.key())?,
            root: settings.root.clone(),
            effect: operation.borrowed().effect(settings),
            is_quorum_read,
            operation,
        })
    }

    /// Where it creates in order.
    fn queue(&self) -> Option<&Place> {
        matches!(*self.operation, OwnedOperation::CreateInOrder { .. }).then_some(&self.place)
    }

    async fn run_operation(&self, call: Call<'_>) -> Spoken<Value> {
        match self.operation.borrowed() {
            Operation::Get { key, options } => {
                let wanted = get::Wanted {
                    recursive: options.recursive,
                    // Who wants no answer of a member that is cut off gets one on which the majority has agreed.
                    serializable: !self.is_quorum_read && !call.with.api.config().refuse_isolated,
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

    fn run<'a>(&'a self, with: Conversation<'a>) -> Told<'a> {
        Box::pin(async move {
            let call = Call { with, state: self.state, place: &self.place, root: &self.root, effect: self.effect };
            match self.run_operation(call).await {
                Err(Stop::Refused(refusal)) => Err(Stop::Answered(match refused::lacks_rights(&refusal) {
                    // As v2 says it, without an index.
                    Some(refused) => refused::with_a_hint(refused.at(with.endpoint, 0), &refusal),
                    None => refused::limited(refusal, with.endpoint, &self.place),
                })),
                Err(Stop::LeftOpen(refusal)) => {
                    let error = refused::limited(refusal, with.endpoint, &self.place);
                    let text = format!("{}; this write may be in the store all the same", error.message());
                    Err(Stop::Answered(error.with_message(text).with_outcome(Outcome::MaybeApplied)))
                }
                // Whether it came from etcd, nobody can say, nor what became of the write.
                Err(Stop::Answered(error)) if self.effect.is_write() && error.status() == Status::InvalidResponse => {
                    Err(Stop::Answered(error.with_outcome(Outcome::MaybeApplied)))
                }
                other => other,
            }
        })
    }
}
