//! Sends a key-value request and turns its response into the result of the call.

use std::sync::atomic::Ordering;

use bytes::Bytes;

use super::decode::{Decoder, malformed};
use super::encode::Layout;
use super::replacement::Split;
use super::request::{KvRequest, Rewrite};
use super::{guarded, leases, receipt, replacement};
use crate::cluster::config::Config;
use crate::cluster::policy::{Length, Policy, Source};
use crate::common::error::{Error, Outcome, Result, ServerError};
use crate::common::key_value::KeyValue;
use crate::common::status::Status;
use crate::rt::future::boxed_cold;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{EndpointAttempt, decode_error};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::decode::{DecodeError, index};
use crate::v3::wire::describe;
use crate::v3::wire::method;
use crate::v3::{Api, endpoint_attempt};

/// Runs a key-value call at the client's endpoints.
pub async fn run(api: &Api, request: &KvRequest) -> Result<Box<KvResponse>> {
    record_native_call(api);
    if let Some(split) = &request.replacement {
        return boxed_cold(|| run_split(api, split)).await;
    }
    run_as_is(api, request).await
}

async fn run_as_is(api: &Api, request: &KvRequest) -> Result<Box<KvResponse>> {
    if !request.leases.is_empty() {
        return boxed_cold(|| leases::run_with_leases(api, request)).await;
    }
    if request.receipt_write.is_some() {
        return boxed_cold(|| async { receipt::send(&api.clone().with_shared_deadline(), request).await }).await;
    }
    guarded::send(api, request, request).await
}

async fn run_split(api: &Api, split: &Split) -> Result<Box<KvResponse>> {
    let mut response = match run_as_is(api, &split.request).await {
        Err(error) if may_be_due_to_split(&error) => return Err(replacement::explain(&error)),
        result => result?,
    };
    split.join_pieces(&mut response.root).map_err(|error| error.with_outcome(Outcome::MaybeApplied))?;
    Ok(response)
}

/// The pieces take room, may be nested, and need the right to read the keys that are put.
fn may_be_due_to_split(error: &Error) -> bool {
    use RefusalCode::{DuplicateKey, PermissionDenied, RequestTooLarge, TooManyOps};
    let is_refused = [TooManyOps, RequestTooLarge, PermissionDenied, DuplicateKey].iter().any(|code| code.is_in(error));
    error.outcome() == Outcome::NotApplied && (is_refused || error.status() == Status::Unsupported)
}

pub fn record_native_call(api: &Api) {
    // Read first, so that the threads of a client do not all write to one cache line.
    if !api.state.has_native_calls.load(Ordering::Relaxed) {
        api.state.has_native_calls.store(true, Ordering::Relaxed);
    }
}

impl Procedure for KvRequest {
    fn describe(&self) -> String {
        describe::request(self.method(), &self.message)
    }

    fn policy(&self) -> Policy<'_> {
        let source = if self.is_serializable { Source::LocalKeys } else { Source::Quorum };
        let length = if self.kind == PartKind::Compact { Length::Long } else { Length::Usual };
        Policy { effect: self.effect, source, length, subject: &self.message }
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            if let Some(feature) = self.needs {
                boxed_cold(|| attempt.require(feature)).await?;
            }
            let read_set = self.read_set.as_deref();
            let message = if self.members_may_disagree(attempt.api) {
                boxed_cold(|| attempt.send_agreed_txn(read_set, &self.message, self.effect)).await?
            } else if let Some(max_response) = self.max_response {
                attempt.send_logged_in(self.method(), self.message.clone(), self.effect, max_response).await?
            } else {
                attempt.send_if(read_set, self.method(), self.message.clone(), self.effect).await?
            };
            Ok(Value::Kv(Box::new(self.result(message, attempt.api.config(), attempt.endpoint.url())?)))
        })
    }
}

impl KvRequest {
    /// The transactions of several calls are nested in one only if all members check their rights.
    fn members_may_disagree(&self, api: &Api) -> bool {
        let is_own_txn = self.kind == PartKind::Txn && self.effect.is_write() && !self.nests_calls;
        is_own_txn && (self.nesting > 0 || self.reads_the_past || api.has_user())
    }

    /// Sends a read whose response may have at most `max_response` bytes.
    pub async fn send_limited(
        &self,
        attempt: EndpointAttempt<'_>,
        max_response: usize,
    ) -> endpoint_attempt::Result<KvResponse> {
        let message = attempt.send_limited(self.method(), self.message.clone(), max_response).await?;
        Ok(self.result(message, attempt.api.config(), attempt.endpoint.url())?)
    }

    pub(super) fn method(&self) -> &'static str {
        match self.kind {
            PartKind::Get => method::RANGE,
            PartKind::Put => method::PUT,
            PartKind::Delete => method::DELETE_RANGE,
            PartKind::Txn => method::TXN,
            PartKind::Compact => method::COMPACT,
        }
    }

    pub(super) fn result(&self, message: Bytes, config: &Config, endpoint: &str) -> Result<KvResponse> {
        let unusable = |why| decode_error(endpoint, self.method(), why, self.effect, config.max_body);
        self.undo_rewrite(self.decode(message, config).map_err(unusable)?, endpoint)
    }

    /// Turns the response to what was sent into the result of what the caller has asked for.
    pub(super) fn undo_rewrite(&self, mut response: KvResponse, endpoint: &str) -> Result<KvResponse> {
        match self.rewrite {
            Rewrite::None => {}
            Rewrite::AddedRead => response.root.parts.clear(),
            Rewrite::FencedTxn(Layout::Flat | Layout::ElseNested { .. }) if response.root.succeeded => {}
            Rewrite::FencedTxn(Layout::ElseNested { .. }) => {
                let otherwise = response.root.parts.pop().filter(|nested| nested.succeeded);
                let otherwise = otherwise.ok_or_else(|| fence_failed(endpoint))?;
                response.root = Part { revision: response.root.revision, succeeded: false, ..otherwise };
            }
            Rewrite::Fenced | Rewrite::FencedTxn(_) if !response.root.succeeded => return Err(fence_failed(endpoint)),
            Rewrite::CompareAndSwap { .. } if response.root.parts.iter().any(|part| !part.succeeded) => {
                return Err(fence_failed(endpoint));
            }
            Rewrite::CompareAndSwap { expected } if !response.root.succeeded => {
                return Err(condition_failed(response, expected, endpoint));
            }
            Rewrite::CompareAndSwap { .. } | Rewrite::Fenced | Rewrite::FencedTxn(_) => {
                if let Some(write) = response.root.parts.pop() {
                    response.root = Part { revision: response.root.revision, ..write };
                }
            }
        }
        Ok(response)
    }

    fn decode(&self, message: Bytes, config: &Config) -> Result<KvResponse, DecodeError> {
        let decoder = Decoder::new(if self.has_namespace { config.namespace.prefix() } else { b"" }, config.max_body);
        let response = decoder.decode(message, self.kind, self.nesting)?;
        if response.root.revision <= 0 {
            return Err(malformed("it has no revision"));
        }
        let is_of_kine = || response.responder.cluster_id == 0 && self.outline.matches_delete_of_kine(&response.root);
        if self.kind == PartKind::Txn && !self.outline.matches(&response.root) && !is_of_kine() {
            return Err(mismatched_parts());
        }
        Ok(response)
    }
}

pub(super) fn mismatched_parts() -> DecodeError {
    malformed("its parts do not match the operations of the transaction")
}

#[cold]
fn fence_failed(endpoint: &str) -> Error {
    let text = format!("the lock is no longer held, so {endpoint} has changed nothing; acquire it again");
    Error::new(Status::LeaseLost, text).at(endpoint)
}

/// The error of a compare-and-swap whose transaction read the key instead of writing it.
#[cold]
fn condition_failed(KvResponse { buffer, root, .. }: KvResponse, expected: i64, endpoint: &str) -> Error {
    let current = root.parts.first().and_then(|read| read.entries.first()).copied();
    let describe = |revision| match revision {
        0 => "no key".to_owned(),
        _ => format!("mod revision {revision}"),
    };
    let (expected, found) = (describe(expected), describe(current.map_or(0, |entry| entry.mod_revision)));
    let text = format!(
        "the write expected {expected} but found {found} at {endpoint}, and changed nothing; «etcd_error_kv» has the \
         current state for another try"
    );
    let server = ServerError { index: index(root.revision), ..ServerError::default() };
    let current = current.map(|entry| KeyValue { buffer, entry });
    Error::new(Status::Condition, text).at(endpoint).with_server(server).with_key_value(current)
}
