//! The calls of the keys API, over the protocol that the cluster serves.

use std::sync::Arc;

use super::Client;
use super::admission::{AnsweredBy, Queue};
use super::call::Call;
use super::dispatcher::{CallState, Dispatcher};
use crate::cluster::call::Answered;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::config::Protocol;
use crate::common::error::{Effect, Outcome, Result};
use crate::rt::future::BoxFuture;
use crate::types::key_path;
use crate::types::key_path::ABSENT_KEY;
use crate::types::keys::{GetOptions, KeysSettings, Operation, OwnedOperation};
use crate::types::response::Response;
use crate::types::value::{Kind, Output, Value};
use crate::{compat, v2};

/// The longest key in a call that detects the protocol. A plain etcd resets requests whose first line exceeds 4096
/// bytes, and percent-encoding can triple a key's length.
const MAX_DETECTION_KEY_LEN: usize = 1024;

/// The most bytes to waste on a server that may not serve v2. The default request limit of etcd v3 is lower.
const MAX_DETECTION_SIZE: usize = 8 << 20;

/// The result of a keys call.
pub enum KeysResult {
    /// The application's thread parses it, so that other calls need not wait for that.
    Unparsed(Answered, Effect),
    Done(Value),
}

impl KeysResult {
    pub fn into_response(self) -> Result<Response> {
        match self {
            KeysResult::Unparsed(answered, effect) => v2::keys::response::decode_call(answered, effect),
            KeysResult::Done(value) => value.into_response(),
        }
    }
}

impl Output for KeysResult {
    const KIND: Kind = Kind::Response;
}

impl From<KeysResult> for Value {
    fn from(result: KeysResult) -> Value {
        match result {
            KeysResult::Unparsed(answered, effect) => {
                let answered = Answered { response: answered.response.detached(), ..answered };
                Value::Unparsed(Box::new(move || KeysResult::Unparsed(answered, effect).into_response()))
            }
            KeysResult::Done(value) => value,
        }
    }
}

impl Client {
    /// Turns an operation into a call. A client that is known to speak v2 encodes the request at once, which saves a copy
    /// of the arguments.
    pub fn keys_call(&self, operation: &Operation<'_>) -> Result<Call<KeysResult>> {
        let is_write = operation.is_write();
        let call = if self.protocol() == Protocol::V2 {
            let request = v2::keys::request::for_cluster(&self.cluster, operation)?;
            Call::new(is_write, |Dispatcher { caller, state }| async move {
                let answered = v2::keys::call::run(&caller, &state.v2_read_refusal, &request).await?;
                Ok(KeysResult::Unparsed(answered, request.effect))
            })
        } else {
            let operation = operation.try_to_owned()?;
            Call::new(is_write, |dispatcher| async { dispatcher.keys(operation).await.map(KeysResult::Done) })
        };
        Ok(call.in_queue(Queue::General(answered_by(operation, &self.cluster.config.keys))))
    }
}

fn answered_by(operation: &Operation<'_>, settings: &KeysSettings) -> AnsweredBy {
    match operation {
        Operation::Get { options, .. } if !options.quorum.unwrap_or(settings.quorum_reads) => AnsweredBy::Member,
        _ => AnsweredBy::Cluster,
    }
}

fn can_detect_protocol(operation: &OwnedOperation) -> bool {
    operation.key().len() <= MAX_DETECTION_KEY_LEN && operation.length() <= MAX_DETECTION_SIZE && operation.is_text()
}

impl Dispatcher {
    /// Runs a keys call when the protocol is v3 or still unknown.
    pub async fn keys(self, operation: OwnedOperation) -> Result<Value> {
        if self.cluster().protocol.get() == Protocol::Auto && !can_detect_protocol(&operation) {
            let argument = if matches!(operation, OwnedOperation::CreateInOrder { .. }) { "dir" } else { "key" };
            key_path::encoded(argument, &self.cluster().config.keys.prefix, operation.key())?;
            // This operation is invalid on v2 or too large to waste, so a small read detects the protocol. Both share
            // one deadline.
            let dispatcher = self.with_shared_deadline();
            let options = GetOptions { quorum: Some(false), ..GetOptions::default() };
            let probe = OwnedOperation::Get { key: ABSENT_KEY.to_owned(), options };
            return match dispatcher.clone().dispatch_keys(probe).await {
                // Detection failed, and the operation would fail in the same way.
                Err(error) if dispatcher.cluster().protocol.get() == Protocol::Auto => Err(error),
                _ => dispatcher.dispatch_keys(operation).await,
            };
        }
        self.dispatch_keys(operation).await
    }

    #[inline(never)]
    fn dispatch_keys(self, operation: OwnedOperation) -> BoxFuture<'static, Result<Value>> {
        Box::pin(async move {
            let effect = operation.borrowed().effect(&self.cluster().config.keys);
            let operation = Arc::new(operation);
            let state = self.state.clone();
            let v2_state = self.state.clone();
            let v3_operation = operation.clone();
            // A call that detects the protocol runs other requests beside this one.
            let may_batch = self.cluster().protocol.get() == Protocol::V3;
            let run_over_v3 = move |api| -> Boxed<Value> {
                Box::pin(async move {
                    compat::keys::run(api, &state.compat, may_batch.then_some(&state.batches), v3_operation).await
                })
            };
            let call =
                self.dispatch_with_effect(effect, |caller| run_over_v2(caller, v2_state, operation), run_over_v3);
            match call.await? {
                (Value::Response(response), Outcome::MaybeApplied) => {
                    Ok(Value::Response(Box::new(response.with_resent(true))))
                }
                (value, _) => Ok(value),
            }
        })
    }
}

fn run_over_v2(caller: Caller, state: Arc<CallState>, operation: Arc<OwnedOperation>) -> Boxed<Value> {
    Box::pin(async move {
        let request = v2::keys::request::for_cluster(&caller.cluster, &operation.borrowed())?;
        let effect = request.effect;
        let answered = v2::keys::call::run(&caller, &state.v2_read_refusal, &request).await?;
        // Decoded immediately, because the response decides the client's protocol.
        Ok(Value::Response(Box::new(v2::keys::response::decode_call(answered, effect)?)))
    })
}
