//! Sends a write with a receipt if the application has asked for that. `v3/receipts` has the mechanism.

use super::combined::BatchAnswer;
use super::guarded;
use super::request::KvRequest;
use crate::common::error::{Error, Outcome, Result};
use crate::common::log::Level;
use crate::common::memory;
use crate::rt::future::boxed_cold;
use crate::types::kv::range::ReceiptRange;
use crate::types::kv::response::{KvResponse, PartKind};
use crate::v3::Api;
use crate::v3::receipts::delivery::{Answer, deliver, deliver_once};
use crate::v3::receipts::write::{MAX_NESTING, Write};
use crate::v3::refusal_code::RefusalCode;

/// The most memory that one step of a transaction takes in all copies that guarding makes.
const STEP_SIZE: usize = 2 << 10;

impl KvRequest {
    /// Gives a put, a delete or a transaction that writes a receipt in `range`.
    pub fn with_receipt(mut self, range: Option<&ReceiptRange>) -> Result<KvRequest> {
        let Some(range) = range.filter(|_| self.effect.is_write() && self.kind != PartKind::Compact) else {
            return Ok(self);
        };
        if self.nesting > MAX_NESTING {
            let why = format!("with receipts, transactions nest at most {MAX_NESTING} levels deep; use fewer levels");
            return Err(Error::invalid_argument("txn", why));
        }
        memory::check_available(self.steps.saturating_mul(STEP_SIZE), "a transaction")?;
        let mut write = Write::new(self.kind, &self.message, range.clone())?;
        write.nests_calls = self.nests_calls;
        self.receipt_write = Some(Box::new(write));
        if let Some(replacement) = self.replacement.take() {
            self.replacement = Some(replacement.with_receipt(range)?);
        }
        Ok(self)
    }
}

/// `api` must have the deadline of the whole call.
pub async fn send(api: &Api, request: &KvRequest) -> Result<Box<KvResponse>> {
    let Some(write) = &request.receipt_write else { return guarded::send(api, request, request).await };
    match send_as_is(api, request).await {
        Err(error)
            if RefusalCode::NoSpace.is_in(&error) && error.outcome() == Outcome::NotApplied && !write.has_put() =>
        {
            boxed_cold(|| delete_in_full_store(api, request, write)).await
        }
        result => Ok(result?.response),
    }
}

/// Like `send`, but a delete keeps its receipt, so that a full store refuses it too.
pub async fn send_as_is(api: &Api, request: &KvRequest) -> Result<BatchAnswer> {
    let Some(write) = &request.receipt_write else {
        let answered = api.run_at(&api.caller.all_endpoints(), request).await?;
        return BatchAnswer::complete(answered);
    };
    let (Answer { response, endpoint }, lost_parts) =
        deliver(api, write, request.needs, request.read_set.as_deref()).await?;
    Ok(BatchAnswer { response: Box::new(request.result(response, api.config(), &endpoint)?), endpoint, lost_parts })
}

/// Deletes are how a full store gets room again, so they cannot wait for a receipt.
async fn delete_in_full_store(api: &Api, request: &KvRequest, write: &Write) -> Result<Box<KvResponse>> {
    const WHY: &str = "the store is full, so this delete has no receipt";
    api.config().log.write(Level::Warn, WHY);
    let explain = |error: Error| match error.outcome() {
        Outcome::MaybeApplied => error.with_message(format!("{error}; {WHY}")),
        _ => error,
    };
    match deliver_once(api, write, request.needs).await {
        Ok(Some(Answer { response, endpoint })) => request.result(response, api.config(), &endpoint).map(Box::new),
        // The servers that say so of a delete take no transaction in a full store, and have not applied this one.
        Err(error) if !RefusalCode::NoSpace.is_in(&error) => Err(explain(error)),
        Ok(None) | Err(_) => api.run(request).await.map_err(explain)?.try_into(),
    }
}
