//! What etcd says in place of an answer, and what follows from it.

use super::known_refusals;
use super::known_refusals::Known;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Error, ServerError};
use crate::common::status::Status;
use crate::net::grpc::status::{Code, Refusal};
use crate::types::api_code;
use crate::types::api_code::{LEADER_ELECT, NEEDS_ROOT, RAFT_INTERNAL, UNAUTHORIZED};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Judged {
    /// The server has decided: nothing was done, and every other would say the same.
    Refused,
    /// The server refuses, perhaps after it has carried the request out.
    LeftOpen,
    /// This server cannot act on requests now, and has not begun to.
    NotTaken,
    /// The server itself does not know, and the cluster may carry the request out later.
    Undecided,
    /// Whatever happened, the server is in no state to tell.
    Unknown,
}

pub fn judge(refusal: &Refusal) -> Judged {
    if let Some(known) = known_refusals::find(&refusal.message) {
        return known.judged;
    }
    // Of a newer etcd, or of somebody on the way.
    match refusal.code {
        // The service itself: this is no etcd, or an old one.
        Code::UNIMPLEMENTED => Judged::NotTaken,
        Code::DEADLINE_EXCEEDED => Judged::Undecided,
        // A limit can be met by the request, and by the answer to a write.
        Code::RESOURCE_EXHAUSTED => Judged::LeftOpen,
        Code::INVALID_ARGUMENT
        | Code::NOT_FOUND
        | Code::PERMISSION_DENIED
        | Code::FAILED_PRECONDITION
        | Code::OUT_OF_RANGE
        | Code::UNAUTHENTICATED => Judged::Refused,
        _ => Judged::Unknown,
    }
}

/// The refusal with the code that etcd gives it: etcd's `grpc-proxy` passes the words on alone.
pub fn with_its_code(refusal: Refusal) -> Refusal {
    let known = known_refusals::find(&refusal.message).filter(|_| refusal.code == Code::UNKNOWN);
    Refusal { code: known.map_or(refusal.code, Known::code), ..refusal }
}

/// A read that was under way when a new leader was elected, which is there now: asked again, the server answers.
pub fn has_elected(refusal: &Refusal) -> bool {
    refusal.message.contains("etcdserver: leader changed")
}

/// A server that does not act on requests, or cannot say what it did: as a member says it that serves v2.
pub fn failure(refusal: Refusal, endpoint: &Endpoint) -> Error {
    let url = endpoint.url();
    let Refusal { code, message, .. } = refusal;
    let text = format!("{url}: {message} (gRPC code {})", code.0);
    if code == Code::UNIMPLEMENTED {
        return Error::new(Status::ApiNotServed, format!("{text}; it serves no etcd v3")).at(url);
    }
    let has_leader = !message.contains("no leader");
    let (status, code) =
        if has_leader { (Status::HttpStatus, RAFT_INTERNAL) } else { (Status::NoLeader, LEADER_ELECT) };
    let server = ServerError { code, message: api_code::message(code).to_owned(), cause: message, index: 0 };
    // What v2 answers then.
    Error::new(status, text).at(url).with_http_status(500).with_server(server)
}

/// Whether the server objects to who asks: nobody, somebody whom it does not know, or somebody without the rights.
pub fn is_for_rights(refusal: &Refusal) -> bool {
    match refusal.code {
        Code::UNAUTHENTICATED | Code::PERMISSION_DENIED => true,
        _ => OBJECTIONS.iter().any(|objection| refusal.message.contains(objection)),
    }
}

const OBJECTIONS: [&str; 4] =
    ["user name is empty", "authentication failed", "invalid auth token", "revision of auth store is old"];

/// What v2 answers to somebody without the rights; the cause is in the words of v3.
fn unauthorized(refusal: Refusal, endpoint: &Endpoint, status: Status) -> Error {
    let (code, message, advice) = match status {
        Status::Api => (UNAUTHORIZED, api_code::message(UNAUTHORIZED), api_code::advice(UNAUTHORIZED)),
        _ => (0, "Insufficient credentials", NEEDS_ROOT),
    };
    let text = cause_first(&refusal, endpoint.url(), advice);
    let server = ServerError { code, message: message.to_owned(), cause: refusal.message, index: 0 };
    Error::new(status, text).with_server(server).at(endpoint.url()).with_http_status(401)
}

/// How a refusal for rights is told: v2's words for all of them say less than those of v3.
pub fn cause_first(refusal: &Refusal, endpoint: &str, advice: &str) -> String {
    match &refusal.meaning {
        Some(meaning) => format!("{meaning} at {endpoint} ({})", refusal.message),
        None if refusal.message.contains("user name is empty") => {
            format!("a user name and a password are wanted at {endpoint}; etcd_config_set_credentials takes them")
        }
        None => format!("{} at {endpoint}; {advice}", refusal.message.trim_start_matches("etcdserver: ")),
    }
}

/// A refusal that has no meaning of its own in the API that was called.
pub fn refused(refusal: Refusal, endpoint: &Endpoint, status: Status) -> Error {
    if is_for_rights(&refusal) {
        return unauthorized(refusal, endpoint, status);
    }
    let url = endpoint.url();
    let text = format!("{} at {url}", refusal.message);
    let server = ServerError { message: refusal.message, ..ServerError::default() };
    Error::new(status, text).at(url).with_server(server)
}
