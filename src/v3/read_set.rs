//! What the commit of an update has read. The commit compares mod revisions, but in a restored cluster another value can
//! have the same one. Comparing values would exceed etcd's limits on a request, so the keys are read again whenever the
//! cluster may have been replaced: on a new connection, and after enough time, since a proxy keeps the old one.

use std::time::Instant;

use bytes::Bytes;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::watch::commits::{MIN_RESTORE_TIME, Moment};
use super::wire::messages::request_op::Request::RequestRange;
use super::wire::messages::response_op::Response::ResponseRange;
use super::wire::messages::{KeyValue, RangeRequest, RequestOp, TxnRequest, TxnResponse};
use super::wire::method;
use crate::cluster::attempt::Failed;
use crate::common::error::{Effect, Error};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::exchange::new_connection_refusal;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

pub struct ReadSet {
    /// The keys that existed, with the namespace.
    pub keys: Vec<KeyValue>,
    /// When the first read was answered.
    pub read_at: Moment,
    pub cluster_id: u64,
}

impl ReadSet {
    /// A key that has merely changed is left to the commit, which may be the cause.
    fn is_contradicted_by(&self, response: &TxnResponse) -> bool {
        let revision = response.header.unwrap_or_default().revision;
        self.keys.iter().zip(&response.responses).any(|(read, part)| {
            let is_other = |now: &KeyValue| {
                now.mod_revision == read.mod_revision && (now.value != read.value || now.lease != read.lease)
            };
            revision < read.mod_revision
                || matches!(&part.response, Some(ResponseRange(found)) if found.kvs.iter().any(is_other))
        })
    }
}

impl EndpointAttempt<'_> {
    /// Like `send_encoded`, but fails with `Status::Condition` if the read set is from another history.
    pub async fn send_if(
        &self,
        read_set: Option<&ReadSet>,
        method: &'static str,
        message: Bytes,
        effect: Effect,
    ) -> Result<Bytes> {
        match read_set {
            Some(read_set) => boxed_cold(|| self.send_checked(read_set, method, message, effect)).await,
            None => self.send_encoded(method, message, effect).await,
        }
    }

    async fn send_checked(
        &self,
        read_set: &ReadSet,
        method: &'static str,
        message: Bytes,
        effect: Effect,
    ) -> Result<Bytes> {
        let is_same_cluster = self.api.cluster().membership.id().is_none_or(|id| id.number() == read_set.cluster_id);
        let began = clock::now();
        let mut opened_by = match is_same_cluster && read_set.read_at.age() < MIN_RESTORE_TIME {
            true => read_set.read_at.instant,
            false => self.read_again(read_set, began).await?,
        };
        loop {
            let attempt = EndpointAttempt { budget: &Budget { opened_by: Some(opened_by), ..*self.budget }, ..*self };
            match attempt.send_encoded(method, message.clone(), effect).await {
                Err(AttemptError::Refused(refusal)) if refusal == new_connection_refusal() => {
                    opened_by = self.read_again(read_set, began).await?
                }
                result => return result,
            }
        }
    }

    /// Returns the time until which a new connection is trusted. A server may take just one request on each, so that is as
    /// far ahead as the attempt has taken since it `began`.
    async fn read_again(&self, read_set: &ReadSet, began: Instant) -> Result<Instant> {
        let get = |read: &KeyValue| RequestOp {
            request: Some(RequestRange(RangeRequest { key: read.key.clone(), ..RangeRequest::default() })),
        };
        let gets = TxnRequest { success: read_set.keys.iter().map(get).collect(), ..TxnRequest::default() };
        match self.send_auxiliary::<TxnResponse>(method::TXN, &gets).await {
            Ok(response) if read_set.is_contradicted_by(&response) => {
                reach(Branch::UpdateFindsOtherHistory);
                let text = "the cluster was restored or replaced after a key was read; run the function again";
                Err(Error::new(Status::Condition, text).at(self.endpoint.url()).into())
            }
            // Together the values may exceed the limit of a response, which must not prevent the commit for good.
            Ok(_) | Err(AttemptError::Failed(Failed::Final(_))) => Ok(clock::now() + clock::since(began)),
            Err(attempt_error) => Err(attempt_error),
        }
    }
}
