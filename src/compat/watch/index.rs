//! Reads the store's index for a user who may watch a key, at a cost that does not grow with the keys below it.

use super::range;
use crate::cluster::policy::{Policy, Source};
use crate::common::error::{Effect, Quoted, Result};
use crate::common::status::Status;
use crate::compat::keys::refused;
use crate::compat::keys::tree_key::TreeKey;
use crate::compat::txn;
use crate::v3::Api;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal;
use crate::v3::wire::decode::index;
use crate::v3::wire::messages::{RangeRequest, TxnRequest, TxnResponse};
use crate::v3::wire::method;

pub async fn read(api: &Api, key: &str, is_recursive: bool) -> Result<u64> {
    let tree_key = TreeKey::new("key", &api.config().keys, key)?;
    api.run(&IndexRead { tree_key, is_recursive }).await?.into_object()
}

struct IndexRead {
    tree_key: TreeKey,
    is_recursive: bool,
}

impl Procedure for IndexRead {
    fn policy(&self) -> Policy<'_> {
        Policy { source: Source::Quorum, ..Policy::of(Effect::Read) }
    }

    fn describe(&self) -> String {
        format!("watch {}", Quoted(self.tree_key.key().as_bytes()))
    }

    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            // A watch makes do with these keys if its user may see no others.
            let least = range(&self.tree_key, !self.tree_key.is_root(), self.is_recursive);
            let watched = RangeRequest {
                key: least.key.to_vec().into(),
                range_end: least.end.to_vec().into(),
                ..Default::default()
            };
            // etcd also checks the rights for the branch that does not run.
            let request = TxnRequest { failure: vec![txn::read(watched)], ..Default::default() };
            match attempt.send::<TxnResponse>(method::TXN, &request, Effect::Read).await {
                Ok(response) => Ok(index(response.header.unwrap_or_default().revision).into()),
                Err(AttemptError::Refused(refusal)) => {
                    let error = refusal::refused(refusal.clone(), attempt.endpoint, Status::Api);
                    Err(AttemptError::Answered(refused::watch_error(&refusal, &error, &self.tree_key)))
                }
                Err(attempt_error) => Err(attempt_error),
            }
        })
    }
}
