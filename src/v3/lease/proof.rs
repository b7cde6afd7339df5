//! The proof that a renewal counts. A renewal does not pass through Raft, so a leader that was deposed answers it until
//! it notices, while the lease runs out at its successor.
//!
//! The proof is a request that needs a quorum, is sent after the renewal, and is answered in a Raft term that is not
//! newer than the renewal's. Then no other leader had been elected when the renewal was sent, and a later one starts
//! the TTL anew. This holds whichever member answers, so a proxy may send the two requests to different ones.

use bytes::Bytes;

use crate::cluster::attempt::Failed;
use crate::common::error::{Effect, Error};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::net::grpc::status::{Code, Refusal};
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result, decode};
use crate::v3::probes::quorum_request;
use crate::v3::refusal;
use crate::v3::refusal_code::RefusalKind;
use crate::v3::wire;
use crate::v3::wire::messages::request_op::Request;
use crate::v3::wire::messages::{
    AuthDoneResponse, MemberListRequest, MemberListResponse, RequestOp, ResponseHeader, StatusRequest, StatusResponse,
    TxnRequest,
};
use crate::v3::wire::method;

/// Far more than a list of members takes.
pub const MAX_RESPONSE: usize = 1 << 20;

/// The request that asks for the current term. A refusal names no term, so a user who may not make one request gets the
/// next. They are in the order of their cost.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum TermQuery {
    #[default]
    Read,
    /// Finds out whether `Members` needs a quorum, which it does since etcd 3.5.
    Version,
    Members,
    /// Has no keys, so that every user may send it, and passes through Raft's log because it is nested.
    Transaction,
    /// Proves something only if the member that answers is the whole cluster. Unlike the other proofs, it needs no disk.
    SoleMember,
}

pub enum Reply {
    Current(ResponseHeader),
    Ask(TermQuery),
}

impl TermQuery {
    pub fn request(self) -> Result<(&'static str, Bytes)> {
        Ok(match self {
            TermQuery::Read => (method::RANGE, quorum_request()?.message),
            TermQuery::Version => (method::STATUS, encode(&StatusRequest {})?),
            TermQuery::Members => (method::MEMBER_LIST, encode(&MemberListRequest { linearizable: true })?),
            TermQuery::SoleMember => (method::MEMBER_LIST, encode(&MemberListRequest { linearizable: false })?),
            TermQuery::Transaction => {
                let nested = RequestOp { request: Some(Request::RequestTxn(TxnRequest::default())) };
                (method::TXN, encode(&TxnRequest { success: vec![nested], ..TxnRequest::default() })?)
            }
        })
    }

    pub fn on_response(self, url: &str, response: Bytes) -> Result<Reply> {
        const WHAT: &str = "the confirmation of a renewal";
        if self == TermQuery::Version {
            let StatusResponse { version, .. } = decode(url, WHAT, response, Effect::Read, MAX_RESPONSE)?;
            let mut numbers = version.split('.').map(|number| number.parse::<u32>().unwrap_or(0));
            let is_new = (numbers.next(), numbers.next()) >= (Some(3), Some(5));
            return Ok(Reply::Ask(if is_new { TermQuery::Members } else { TermQuery::Transaction }));
        }
        // Every response begins with the header.
        let AuthDoneResponse { header } = decode(url, WHAT, response, Effect::Read, MAX_RESPONSE)?;
        Ok(match (self, header.unwrap_or_default()) {
            // etcd's grpc-proxy lists itself, and asks no member.
            (TermQuery::Members, ResponseHeader { raft_term: 0, .. }) => Reply::Ask(TermQuery::Transaction),
            (_, header) => Reply::Current(header),
        })
    }

    pub fn on_refusal(self, refusal: Refusal) -> Result<Reply> {
        let is_forbidden = refusal::classify(&refusal) == RefusalKind::Refused || refusal.code == Code::UNIMPLEMENTED;
        self.next().filter(|_| is_forbidden).map(Reply::Ask).ok_or(AttemptError::Refused(refusal))
    }

    /// The query for a user who may not send this one.
    pub fn next(self) -> Option<TermQuery> {
        match self {
            TermQuery::Read => Some(TermQuery::Version),
            TermQuery::Version | TermQuery::Members => Some(TermQuery::Transaction),
            TermQuery::Transaction | TermQuery::SoleMember => None,
        }
    }
}

/// Takes the response to `TermQuery::SoleMember`. Nobody else can be elected before that member has applied the addition of
/// a second one, so its term is the current one.
pub fn term_of_sole_member(response: Bytes) -> Option<ResponseHeader> {
    let MemberListResponse { header, members } = wire::decode::read(response, MAX_RESPONSE).ok()?;
    header.filter(|header| header.raft_term > 0 && matches!(&members[..], [only] if only.id == header.member_id))
}

/// Asks for the current term within a call that only reads.
pub async fn current_term(attempt: &EndpointAttempt<'_>) -> Result<ResponseHeader> {
    let mut query = TermQuery::default();
    loop {
        let (method, request) = query.request()?;
        let reply = match attempt.send_encoded(method, request, Effect::Read).await {
            Ok(response) => query.on_response(attempt.endpoint.url(), response)?,
            Err(AttemptError::Refused(refusal)) => query.on_refusal(refusal)?,
            Err(attempt_error) if attempt_error.is_method_barred() => {
                query.next().map(Reply::Ask).ok_or(attempt_error)?
            }
            Err(attempt_error) => return Err(attempt_error),
        };
        match reply {
            Reply::Current(header) => return Ok(header),
            Reply::Ask(next) => query = next,
        }
    }
}

/// Whether a renewal has reached the leader of the `current` term, or a later one. A server that reports no terms is no
/// Raft cluster, and is believed.
pub fn is_proven(renewal: &ResponseHeader, current: &ResponseHeader) -> bool {
    let is_proven =
        renewal.raft_term == 0 || (renewal.cluster_id == current.cluster_id && renewal.raft_term >= current.raft_term);
    if !is_proven {
        reach(Branch::RenewalIsOfFormerTerm);
    }
    is_proven
}

/// The failure of an endpoint whose renewal is not proven.
pub fn unproven(url: &str) -> AttemptError {
    let text = format!("{url} has renewed a lease under a former leader, so the renewal does not count");
    AttemptError::Failed(Failed::NotSent(Error::new(Status::NoLeader, text).at(url)))
}
