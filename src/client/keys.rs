//! Runs a keys call over the API that the cluster serves.
//!
//! Once the client is known to speak v2, `Client::keys` and `Client::start_keys` go directly to `v2/call.rs`.

use std::sync::Arc;

use super::dispatcher::Dispatcher;
use crate::cluster::caller::{Boxed, Caller};
use crate::cluster::protocol::Protocol;
use crate::common::error::{Outcome, Result};
use crate::types::key_path;
use crate::types::key_path::ABSENT_KEY;
use crate::types::keys::{GetOptions, OwnedOperation};
use crate::types::value::Value;
use crate::{compat, v2};

/// The longest key in a call that detects the protocol. A plain etcd resets requests whose first line exceeds 4096
/// bytes, and percent-encoding can triple a key's length.
const MAX_DETECTION_KEY_LEN: usize = 1024;

/// The most bytes to waste on a server that may not serve v2. The default request limit of etcd v3 is lower.
const MAX_DETECTION_SIZE: usize = 8 << 20;

fn is_small(operation: &OwnedOperation) -> bool {
    operation.key().len() <= MAX_DETECTION_KEY_LEN && operation.length() <= MAX_DETECTION_SIZE
}

impl Dispatcher {
    /// Runs a keys call when the protocol is v3 or still unknown.
    pub async fn keys(self, operation: OwnedOperation) -> Result<Value> {
        if self.cluster().protocol.get() == Protocol::Auto && !(is_small(&operation) && operation.is_text()) {
            let argument = if matches!(operation, OwnedOperation::CreateInOrder { .. }) { "dir" } else { "key" };
            key_path::encoded(argument, &self.cluster().config.keys.prefix, operation.key())?;
            // This operation is invalid on v2 or too large to waste, so a small read detects the protocol. Both share
            // one deadline.
            let dispatcher = self.with_shared_deadline();
            let probe = OwnedOperation::Get { key: ABSENT_KEY.to_owned(), options: GetOptions::default() };
            return match Box::pin(dispatcher.clone().dispatch_keys(probe)).await {
                // Detection failed, and the operation would fail in the same way.
                Err(error) if dispatcher.cluster().protocol.get() == Protocol::Auto => Err(error),
                _ => dispatcher.dispatch_keys(operation).await,
            };
        }
        self.dispatch_keys(operation).await
    }

    async fn dispatch_keys(self, operation: OwnedOperation) -> Result<Value> {
        let effect = operation.borrowed().effect(&self.cluster().config.keys);
        let operation = Arc::new(operation);
        let (state, v3_operation) = (self.state.clone(), operation.clone());
        let v3 = |api| -> Boxed<Value> {
            Box::pin(async move { compat::keys::run(api, &state.compat, v3_operation).await })
        };
        let call = self.dispatch_with_effect(effect, |caller| run_over_v2(caller, operation), v3);
        match call.await? {
            (Value::Response(response), Outcome::MaybeApplied) => {
                Ok(Value::Response(Box::new(response.with_resent(true))))
            }
            (value, _) => Ok(value),
        }
    }
}

fn run_over_v2(caller: Caller, operation: Arc<OwnedOperation>) -> Boxed<Value> {
    Box::pin(async move {
        let request = v2::keys::request::for_cluster(&caller.cluster, &operation.borrowed())?;
        let effect = request.effect;
        let answered = v2::call::run(&caller, request).await?;
        // Decoded immediately, because the response decides the client's protocol.
        Ok(Value::Response(Box::new(v2::keys::response::decode_call(answered, effect)?)))
    })
}
