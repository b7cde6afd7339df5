//! The calls of the keys API, over the protocol that the cluster serves.

use std::sync::Arc;

use super::Client;
use super::admission::{AnsweredBy, Queue};
use super::call::Call;
use super::dispatcher::Dispatcher;
use crate::cluster::call::Answered;
use crate::cluster::config::Protocol;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::rt::future::BoxFuture;
use crate::types::key_path;
use crate::types::keys::{KeysSettings, Operation, OwnedOperation};
use crate::types::response::Response;
use crate::types::value::{Kind, Output, Value};
use crate::{compat, v2};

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
        let is_batched = !is_write && self.protocol() == Protocol::V3 && self.cluster.config.batches_reads;
        let call = call.sharing_request_if(is_batched);
        Ok(call.in_queue(Queue::General(answered_by(operation, &self.cluster.config.keys))))
    }
}

fn answered_by(operation: &Operation<'_>, settings: &KeysSettings) -> AnsweredBy {
    match operation {
        Operation::Get { options, .. } if !options.quorum.unwrap_or(settings.quorum_reads) => AnsweredBy::Member,
        _ => AnsweredBy::Cluster,
    }
}

impl Dispatcher {
    pub async fn watch_index(self, key: String, is_recursive: bool) -> Result<u64> {
        let dispatcher = self.with_protocol().await?;
        if dispatcher.protocol() == Protocol::V2 {
            return Err(Error::new(
                Status::Unsupported,
                "over v2 only a get tells the index; take it from its response",
            ));
        }
        compat::watch::index::read(&dispatcher.into_v3(), &key, is_recursive).await
    }

    /// Runs a keys call over the client's protocol.
    #[inline(never)]
    pub fn keys(self, operation: OwnedOperation) -> BoxFuture<'static, Result<Value>> {
        Box::pin(async move {
            if self.protocol() == Protocol::Auto {
                // A key that neither protocol takes needs no server.
                let argument = if matches!(operation, OwnedOperation::CreateInOrder { .. }) { "dir" } else { "key" };
                key_path::encoded(argument, &self.cluster().config.keys.prefix, operation.key())?;
            }
            let dispatcher = self.with_protocol().await?;
            let state = dispatcher.state.clone();
            if dispatcher.protocol() == Protocol::V3 {
                return compat::keys::run(dispatcher.into_v3(), &state.compat, &state.batches, Arc::new(operation))
                    .await;
            }
            let request = v2::keys::request::for_cluster(dispatcher.cluster(), &operation.borrowed())?;
            let answered = v2::keys::call::run(&dispatcher.caller, &state.v2_read_refusal, &request).await?;
            Ok(Value::Response(Box::new(v2::keys::response::decode_call(answered, request.effect)?)))
        })
    }
}
