//! The keys API on v3: v2's tree of files and directories, its conditions and its error codes, implemented as
//! transactions on v3's flat keys.
//!
//! Main types: `KeysProcedure` (a keys call as a `Procedure`), `KeysCall` (that call at one endpoint) and `TreeKey` (a
//! v2 key and its flat keys).
//!
//! Start reading at `format.rs`, which defines how the tree is stored. `write.rs` and `overwrite.rs` lead a write past a
//! dead member, and apply it at most once. The operations are in `get.rs`, `listing.rs`, `set.rs`,
//! `in_order.rs` and `delete.rs`. `conditions.rs` translates v2's conditions, `reach.rs` and `ancestors.rs` decide which keys
//! a write names, and `refused.rs` has the error codes and advice. `lease_pool.rs` owns the leases that give keys their TTLs,
//! `deleted_tree.rs` releases those of a whole tree, `held_lease.rs` keeps that of a slow write fresh,
//! `lease_query.rs` asks what they have left, and `lifetimes.rs` shows it.
//! `batched_get.rs` and `known_leases.rs` only save requests.
//!
//! For the TTL of a directory, `inheritance.rs` has the writes inside it, and `directory.rs` and `tree_move.rs` its update.

mod ancestors;
mod batched_get;
mod call;
mod conditions;
mod delete;
mod deleted_tree;
mod directory;
mod directory_refusals;
pub mod format;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod get;
mod held_lease;
mod in_order;
mod inheritance;
mod known_leases;
pub mod lease;
mod lease_pool;
pub mod lease_query;
pub mod lifetimes;
mod listing;
pub mod nodes;
mod overwrite;
mod reach;
pub mod refused;
mod set;
pub mod state;
pub mod tree_key;
pub mod tree_move;
pub mod tree_pages;
mod write;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use self::call::{KeysCall, Notes};
use self::listing::Paging;
use self::overwrite::Guard;
use self::tree_key::TreeKey;
use super::State;
use crate::cluster::call::unless_interrupted;
use crate::cluster::config::Config;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::policy::{Policy, Source};
use crate::common::error::{Effect, Error, Outcome, Quoted, Result};
use crate::common::status::Status;
use crate::types::keys::{Operation, OwnedOperation};
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::batch::Batches;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result as SessionResult};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::sizer::Sizer;
use crate::v3::wire::messages::RangeResponse;

/// Runs a keys call on v3.
pub async fn run(api: Api, state: &State, batches: &Arc<Batches>, operation: Arc<OwnedOperation>) -> Result<Value> {
    let mut procedure = KeysProcedure::new(state, api.config(), operation)?;
    if batched_get::applies(&api, &procedure) {
        return batched_get::run(batches, &api, procedure).await;
    }
    match *procedure.operation {
        OwnedOperation::Get { .. } => listing::run(&api, &mut procedure).await,
        OwnedOperation::CreateInOrder { .. } => create_in_turn(api, &mut procedure).await,
        OwnedOperation::Set { .. } => {
            write::run(api, &mut procedure).await.map_err(|error| with_renewal(error, &procedure.notes))
        }
        OwnedOperation::Delete { .. } => write::run(api, &mut procedure).await,
    }
}

/// Runs the get of a watcher's resync. Its result is an event, which does not fail for a TTL.
pub async fn read_state(api: &Api, state: &State, get: Arc<OwnedOperation>) -> Result<Value> {
    let mut procedure = KeysProcedure { requires_ttls: false, ..KeysProcedure::new(state, api.config(), get)? };
    listing::run(api, &mut procedure).await
}

fn with_renewal(error: Error, notes: &Notes) -> Error {
    if error.outcome() == Outcome::NotApplied && notes.renewals.load(Ordering::Relaxed) > 0 {
        return error.with_outcome(Outcome::MaybeApplied);
    }
    error
}

async fn create_in_turn(api: Api, procedure: &mut KeysProcedure<'_>) -> Result<Value> {
    // The wait for the lock counts against the call's deadline.
    let api = api.with_shared_deadline();
    let locking = procedure.state.directory_locks.lock(&procedure.tree_key);
    let locked = unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, locking).await;
    let _lock =
        locked.map_err(|error| explain_deadline(error, "this client's in-order creates in a directory take turns"))?;
    write::run(api, procedure).await.map_err(|error| match procedure.notes.conflicts.load(Ordering::Relaxed) {
        0 if procedure.notes.is_name_taken.load(Ordering::Relaxed) => {
            explain_deadline(error, "another key has taken the next name; any write to the store brings a new one")
        }
        0 => error,
        count => {
            let cause = format!(
                "conflicts with other producers of this queue have cost {count} of its tries; allow more time, or append smaller values"
            );
            explain_deadline(error, &cause)
        }
    })
}

fn explain_deadline(error: Error, cause: &str) -> Error {
    if error.status() != Status::DeadlineExceeded {
        return error;
    }
    error.with_message(format!("{}; {cause}", error.message()))
}

/// What the next run of a procedure does. `overwrite.rs` explains the guard.
#[derive(Clone, Copy)]
enum Step {
    Whole,
    Overwrite(Guard),
    FindCopy(Guard),
}

struct KeysProcedure<'s> {
    state: &'s State,
    operation: Arc<OwnedOperation>,
    tree_key: TreeKey,
    /// The prefix of all flat keys.
    root: String,
    /// That of the whole operation.
    effect: Effect,
    step: Step,
    /// Whether this is a get that needs the quorum.
    is_quorum_read: bool,
    requires_ttls: bool,
    /// What a batch has read for a get.
    batched: Option<RangeResponse>,
    paging: Paging,
    notes: Notes,
}

impl<'s> KeysProcedure<'s> {
    fn new(state: &'s State, config: &Config, operation: Arc<OwnedOperation>) -> Result<KeysProcedure<'s>> {
        let settings = &config.keys;
        let argument = if matches!(*operation, OwnedOperation::CreateInOrder { .. }) { "dir" } else { "key" };
        let is_quorum_read = match &*operation {
            OwnedOperation::Get { options, .. } => options.quorum.unwrap_or(settings.quorum_reads),
            _ => false,
        };
        Ok(KeysProcedure {
            state,
            tree_key: TreeKey::new(argument, settings, operation.key())?,
            root: settings.root.clone(),
            effect: operation.borrowed().effect(settings),
            step: Step::Whole,
            is_quorum_read,
            requires_ttls: is_quorum_read,
            batched: None,
            paging: Paging::new(Sizer::for_listing(config.max_body)),
            notes: Notes::new(),
            operation,
        })
    }

    fn is_plain_set(&self) -> bool {
        matches!(&*self.operation, OwnedOperation::Set { options, .. } if options.is_plain())
    }

    fn effect_of_step(&self) -> Effect {
        match self.step {
            Step::Whole => self.effect,
            Step::Overwrite(_) => Effect::IdempotentWrite,
            Step::FindCopy(_) => Effect::Read,
        }
    }

    fn at<'a>(&'a self, attempt: EndpointAttempt<'a>) -> KeysCall<'a> {
        KeysCall {
            attempt,
            state: self.state,
            notes: &self.notes,
            operation: &self.operation,
            tree_key: &self.tree_key,
            root: &self.root,
            effect: self.effect_of_step(),
            requires_ttls: self.requires_ttls,
            lease: 0,
        }
    }

    async fn run_operation(&self, call: KeysCall<'_>) -> SessionResult<Value> {
        match self.operation.borrowed() {
            Operation::Get { options, .. } => {
                let read_options = get::ReadOptions {
                    recursive: options.recursive,
                    // A quorum read also ensures that an isolated member does not respond.
                    serializable: !self.is_quorum_read && !call.attempt.api.config().refuse_isolated,
                    is_directory: call.has_final_slash(),
                    paging: &self.paging,
                };
                get::get(call, &read_options, self.batched.as_ref()).await
            }
            Operation::Set { options, .. } => match self.step {
                Step::Whole => set::set(call, self.operation.value(), options, None).await,
                Step::Overwrite(guard) => set::set(call, self.operation.value(), options, Some(guard.revision)).await,
                Step::FindCopy(guard) => Box::pin(overwrite::find_copy(call, self.operation.value(), guard)).await,
            },
            Operation::CreateInOrder { options, .. } => in_order::create(call, &self.operation.value(), options).await,
            Operation::Delete { options, .. } => delete::run(call, options).await,
        }
    }

    /// Turns a refusal into the error that v2 would give.
    fn with_v2_code(&self, attempt_error: AttemptError, endpoint: &Endpoint) -> AttemptError {
        match attempt_error {
            AttemptError::Refused(refusal) => AttemptError::Answered(match refused::unauthorized(&refusal) {
                // v2 reports this error without an index.
                Some(store_error) => {
                    refused::with_permission_hint(store_error.at(endpoint, 0), &refusal, &self.tree_key, self.effect)
                }
                None => refused::with_limit_advice(refusal, endpoint, &self.tree_key),
            }),
            AttemptError::MaybeApplied(refusal) => {
                let error = refused::with_limit_advice(refusal, endpoint, &self.tree_key);
                AttemptError::Answered(error.with_outcome(Outcome::MaybeApplied))
            }
            other => other,
        }
    }
}

impl Procedure for KeysProcedure<'_> {
    fn describe(&self) -> String {
        let verb = match *self.operation {
            OwnedOperation::Get { .. } => "get",
            OwnedOperation::Set { .. } => "set",
            OwnedOperation::CreateInOrder { .. } => "create a key in",
            OwnedOperation::Delete { .. } => "delete",
        };
        format!("{verb} {}", Quoted(self.operation.key().as_bytes()))
    }

    fn policy(&self) -> Policy<'_> {
        let source = if self.effect.is_write() || self.is_quorum_read { Source::Quorum } else { Source::LocalKeys };
        Policy { source, subject: self.tree_key.key().as_bytes(), ..Policy::of(self.effect_of_step()) }
    }

    fn has_fallback(&self) -> bool {
        self.paging.transfer.has_fallback()
    }

    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            match self.run_operation(self.at(attempt)).await {
                // A malformed response may not be from etcd, so the outcome of the write is unknown.
                Err(AttemptError::Answered(error))
                    if self.effect.is_write() && error.status() == Status::InvalidResponse =>
                {
                    Err(AttemptError::Answered(error.with_outcome(Outcome::MaybeApplied)))
                }
                result => result.map_err(|attempt_error| self.with_v2_code(attempt_error, attempt.endpoint)),
            }
        })
    }
}
