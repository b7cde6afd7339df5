//! A keys call over whatever API the cluster serves.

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

/// A plain etcd resets requests whose first line has more than 4096 bytes, and a key may have three for each of its own.
const SHORT: usize = 1024;

/// So much may go out in vain to a server that does not take it in this form. etcd v3 takes less, unless it is told otherwise.
const SMALL: usize = 8 << 20;

fn is_small(operation: &OwnedOperation) -> bool {
    operation.key().len() <= SHORT && operation.length() <= SMALL
}

impl Dispatcher {
    /// For a client that does not know yet that it speaks v2, or does not speak it.
    pub async fn keys(self, operation: OwnedOperation) -> Result<Value> {
        if self.cluster().protocol.now() == Protocol::Auto && !(is_small(&operation) && operation.is_text()) {
            let argument = if matches!(operation, OwnedOperation::CreateInOrder { .. }) { "dir" } else { "key" };
            key_path::encoded(argument, &self.cluster().config.keys.prefix, operation.key())?;
            // The first question must not be one that v2 cannot take, nor one that is long and goes out in vain. Both together have the time of one call.
            let dispatcher = self.with_shared_deadline();
            let question = OwnedOperation::Get { key: ABSENT_KEY.to_owned(), options: GetOptions::default() };
            return match Box::pin(dispatcher.clone().over_any(question)).await {
                // Nobody has said anything, and nothing else would be heard now.
                Err(error) if dispatcher.cluster().protocol.now() == Protocol::Auto => Err(error),
                _ => dispatcher.over_any(operation).await,
            };
        }
        self.over_any(operation).await
    }

    async fn over_any(self, operation: OwnedOperation) -> Result<Value> {
        let effect = operation.borrowed().effect(&self.cluster().config.keys);
        let operation = Arc::new(operation);
        let (state, of_v3) = (self.state.clone(), operation.clone());
        let v3 = |api| -> Boxed<Value> { Box::pin(async move { compat::keys::run(api, &state.compat, of_v3).await }) };
        let asking = self.dispatch_with_effect(effect, |caller| over_v2(caller, operation), v3);
        match asking.await? {
            (Value::Response(response), Outcome::MaybeApplied) => Ok(Value::Response(Box::new(response.resent(true)))),
            (value, _) => Ok(value),
        }
    }
}

fn over_v2(caller: Caller, operation: Arc<OwnedOperation>) -> Boxed<Value> {
    Box::pin(async move {
        let request = v2::keys::request::for_cluster(&caller.cluster, &operation.borrowed())?;
        let effect = request.effect;
        let answered = v2::call::run(&caller, request).await?;
        // Read at once, because it decides what this client speaks.
        Ok(Value::Response(Box::new(v2::keys::response::from_answered(answered, effect)?)))
    })
}
