//! A put or delete that requires its own key's mod revision to equal a number above 0. The write itself ends that for good,
//! so at most one copy passes, and it can be sent again after an election or the death of a member.

use super::request::KvRequest;
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::status::Status;
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::{KvResponse, PartKind};
use crate::types::kv::txn::{Step, Txn};
use crate::v3::Api;
use crate::v3::procedure::Procedure;

impl KvRequest {
    /// Lets the request be sent again if `call`, from which it was made, is such a write. A receipt does more than that.
    pub fn resent_if_guarded(mut self, call: &KvCall<'_>) -> KvRequest {
        if self.receipt_write.is_none() && is_guarded(call) {
            self.is_guarded = true;
            self.effect = Effect::IdempotentWrite;
        }
        self
    }
}

fn is_guarded(call: &KvCall<'_>) -> bool {
    match call {
        KvCall::Single(write) | KvCall::Fenced(write, _) => write.action.prev_revision().is_some_and(|given| given > 0),
        KvCall::Commit(txn) => txn.nesting() == 0 && has_only_guarded_write(txn),
        KvCall::Compact { .. } => false,
    }
}

/// Whether such a write is the only one of the transaction. Both branches may read.
fn has_only_guarded_write(txn: &Txn) -> bool {
    let mut written = None;
    for step in txn.steps() {
        match step {
            Step::Operation(operation) if operation.action.is_write() && written.is_some() => return false,
            Step::Operation(operation) if operation.action.is_write() => written = Some(operation.range),
            Step::Else if written.is_none() => return false,
            _ => {}
        }
    }
    let Some(written) = written.filter(KeyRange::is_single) else { return false };
    txn.steps().any(|step| match step {
        Step::Operation(Operation {
            action: Action::Compare(Relation::Equal, Operand::ModRevision(1..)),
            range,
            ..
        }) => range == written,
        _ => false,
    })
}

/// Sends `request` by `procedure`, without a receipt.
pub(super) async fn send(api: &Api, request: &KvRequest, procedure: &dyn Procedure) -> Result<Box<KvResponse>> {
    if !request.is_guarded {
        return api.run(procedure).await?.try_into();
    }
    let answered = match api.run_guarded(procedure).await {
        Err(error) if error.status() == Status::Condition && error.outcome() == Outcome::MaybeApplied => {
            return Err(second_copy_refused(error.list().to_vec()));
        }
        result => result?,
    };
    let response: Box<KvResponse> = answered.response.try_into()?;
    let is_refused = response.root.kind == PartKind::Txn && !response.root.succeeded;
    if is_refused && answered.outcome == Outcome::MaybeApplied {
        return Err(second_copy_refused(answered.errors));
    }
    Ok(response)
}

/// It is no failed condition, after which a caller would compute its write again, and so apply it twice.
#[cold]
fn second_copy_refused(list: Vec<Error>) -> Error {
    let text = "the write got no answer, and its second copy found the key changed, perhaps by the first; read the key";
    Error::new(Status::Timeout, text).with_outcome(Outcome::MaybeApplied).with_list(list)
}
