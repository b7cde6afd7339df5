//! Classifies etcd's refusals and converts them to errors. A read that an election has struck is sent again: etcd fails
//! every waiting quorum read when the leader changes, which says nothing against the member.

use super::refusal_code;
use super::refusal_code::{KnownRefusal, RefusalCode, RefusalKind};
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Error, ServerError};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::status::{Code, Refusal};
use crate::types::api_code;
use crate::types::api_code::{LEADER_ELECT, NEEDS_ROOT_ADVICE, RAFT_INTERNAL, UNAUTHORIZED};

pub fn classify(refusal: &Refusal) -> RefusalKind {
    if is_other_message_too_large(refusal) {
        return RefusalKind::MaybeApplied;
    }
    if let Some(known) = refusal_code::find(&refusal.message) {
        return known.kind;
    }
    // The text comes from a newer etcd or an intermediary.
    match refusal.code {
        // The service or method is missing: the server is an old etcd, or not etcd at all.
        Code::UNIMPLEMENTED => RefusalKind::NotStarted,
        // kine's words for a call that it lacks. Another copy would get them too.
        Code::UNKNOWN if refusal.message.ends_with(" is not supported") => RefusalKind::Refused,
        // etcd hashes a password before it proposes anything, and passes on the words of its library.
        Code::UNKNOWN if refusal.message.starts_with("bcrypt: ") => RefusalKind::Refused,
        Code::DEADLINE_EXCEEDED => RefusalKind::Undecided,
        // Either the request or the response to a write may have exceeded a limit.
        Code::RESOURCE_EXHAUSTED => RefusalKind::MaybeApplied,
        Code::INVALID_ARGUMENT
        | Code::NOT_FOUND
        | Code::PERMISSION_DENIED
        | Code::FAILED_PRECONDITION
        | Code::OUT_OF_RANGE
        | Code::UNAUTHENTICATED => RefusalKind::Refused,
        _ => RefusalKind::Unknown,
    }
}

/// Restores the code that etcd gave the refusal. etcd's `grpc-proxy` forwards only the text.
pub fn restore_code(refusal: Refusal) -> Refusal {
    let known = refusal_code::find(&refusal.message).filter(|_| refusal.code == Code::UNKNOWN);
    Refusal { code: known.map_or(refusal.code, KnownRefusal::code), ..refusal }
}

/// The error for a server that cannot process requests or report an outcome, in the form that a v2 member uses.
pub fn failure(refusal: Refusal, endpoint: &Endpoint) -> Error {
    let url = endpoint.url();
    let Refusal { code, message, .. } = refusal;
    let text = format!("{url}: {message} (gRPC code {})", code.0);
    if code == Code::UNIMPLEMENTED {
        // A proxy without a route gives no reason.
        let meaning = match message.is_empty() || message.contains("unknown service") {
            true => "it serves no etcd v3",
            false => "it lacks this method or option: it is an older etcd, or has only a part of etcd's API",
        };
        return Error::new(Status::ApiNotServed, format!("{text}; {meaning}")).at(url).with_grpc_code(code.0);
    }
    let grpc_code = code.0;
    let has_leader = !message.contains("no leader");
    let (status, code) =
        if has_leader { (Status::HttpStatus, RAFT_INTERNAL) } else { (Status::NoLeader, LEADER_ELECT) };
    let server = ServerError { code, message: api_code::message(code).to_owned(), cause: message, index: 0 };
    // v2 responds with this HTTP status.
    Error::new(status, text).at(url).with_http_status(500).with_grpc_code(grpc_code).with_server(server)
}

/// Whether the user is missing, unknown or lacks a permission.
pub fn is_auth_failure(refusal: &Refusal) -> bool {
    match refusal.code {
        Code::UNAUTHENTICATED | Code::PERMISSION_DENIED => true,
        _ => AUTH_FAILURES.iter().any(|text| refusal.message.contains(text)),
    }
}

const AUTH_FAILURES: [&str; 4] =
    ["user name is empty", "authentication failed", "invalid auth token", "revision of auth store is old"];

/// The error that v2 returns for a missing permission, with v3's text as its cause.
fn unauthorized(refusal: Refusal, endpoint: &Endpoint, status: Status) -> Error {
    let (code, message, advice) = match status {
        Status::Api => (UNAUTHORIZED, api_code::message(UNAUTHORIZED), api_code::advice(UNAUTHORIZED)),
        _ => (0, "Insufficient credentials", NEEDS_ROOT_ADVICE),
    };
    let text = auth_failure_message(&refusal, endpoint.url(), advice);
    let server = ServerError { code, message: message.to_owned(), cause: refusal.message, index: 0 };
    Error::new(status, text).with_server(server).at(endpoint.url()).with_http_status(401).with_grpc_code(refusal.code.0)
}

/// The message for an auth failure. It starts with v3's reason, because v2 has one vague text for all of them.
pub fn auth_failure_message(refusal: &Refusal, endpoint: &str, advice: &str) -> String {
    let advice = match RefusalCode::of(refusal) {
        // The caller's advice is about users and permissions, which a refused token says nothing against.
        Some(code @ (RefusalCode::InvalidAuthToken | RefusalCode::AuthOldRevision)) => code.advice(),
        _ => advice,
    };
    match &refusal.explanation {
        Some(meaning) => format!("{meaning} at {endpoint} ({})", refusal.message),
        None if refusal.message.contains("user name is empty") => {
            let own = &refusal.message;
            format!(
                "a user name and a password are wanted at {endpoint} ({own}); give them with «etcd_config_set_credentials»"
            )
        }
        None => format!("{} at {endpoint}; {advice}", refusal.message),
    }
}

/// The error for a refusal that has no specific meaning in the called API, with v2's code if there is one.
pub fn refused(refusal: Refusal, endpoint: &Endpoint, status: Status) -> Error {
    if is_auth_failure(&refusal) {
        return unauthorized(refusal, endpoint, status);
    }
    let url = endpoint.url();
    let text = format!("{} at {url}", refusal.message);
    let server = ServerError { message: refusal.message, ..ServerError::default() };
    Error::new(status, text).at(url).with_server(server).with_grpc_code(refusal.code.0)
}

/// The error for a refusal, with its `RefusalCode` and advice.
pub fn numbered(refusal: Refusal, endpoint: &Endpoint, status: Status) -> Error {
    // Programs recognise this failure of the members and auth APIs by v2's text and HTTP status.
    if status != Status::Api && is_auth_failure(&refusal) {
        let code = RefusalCode::of(&refusal).map_or(0, RefusalCode::number);
        return unauthorized(refusal, endpoint, status).with_api_code(code);
    }
    numbered_at(refusal, endpoint.url(), status)
}

/// Like `numbered`, outside the members and auth APIs.
pub fn numbered_at(refusal: Refusal, url: &str, status: Status) -> Error {
    let refusal_code = RefusalCode::of(&refusal);
    let code = refusal_code.map_or(0, RefusalCode::number);
    let what = refusal.explanation.as_ref().unwrap_or(&refusal.message);
    let text = match (size_advice(&refusal), refusal_code) {
        _ if is_other_message_too_large(&refusal) => {
            format!("{what} at {url} ({}); ask for less at once, or raise that limit", refusal.message)
        }
        (Some(advice), _) => format!("the request is too large for {url} ({what}); {advice}"),
        (None, Some(refusal_code)) => format!("{what} at {url}; {}", refusal_code.advice()),
        (None, None) => format!("{what} (gRPC code {}) at {url}; see the log of that server", refusal.code.0),
    };
    let server = ServerError { code, message: refusal.message, ..ServerError::default() };
    Error::new(status, text).at(url).with_server(server).with_grpc_code(refusal.code.0)
}

/// Converts an error of `failure` if its refusal has a number, as that of a learner has.
pub fn numbered_failure(error: Error, endpoint: &Endpoint, status: Status) -> Error {
    match refusal_of_failure(&error).filter(|refusal| RefusalCode::of(refusal).is_some()) {
        // The HTTP status decides when the member is tried again.
        Some(refusal) => numbered(refusal, endpoint, status).with_http_status(error.http_status()),
        None => error,
    }
}

/// The number of the refusal in an error of `failure`.
pub fn code_of_failure(error: &Error) -> Option<RefusalCode> {
    RefusalCode::of(&refusal_of_failure(error)?)
}

fn refusal_of_failure(error: &Error) -> Option<Refusal> {
    error.server().map(|server| Refusal::new(Code(error.grpc_code()), &server.cause))
}

const OTHER_MESSAGE_TOO_LARGE: &str = "a message other than the request, probably its response, was too large";

/// Marks a refusal that names another size than the request's. A gRPC proxy refuses etcd's response in the same words
/// in which etcd refuses a request.
pub fn compare_size(mut refusal: Refusal, request_size: usize) -> Refusal {
    if size_and_limit(&refusal.message).is_some_and(|(size, _)| size != request_size) {
        refusal.explanation = Some(OTHER_MESSAGE_TOO_LARGE.to_owned());
    }
    refusal
}

fn is_other_message_too_large(refusal: &Refusal) -> bool {
    refusal.explanation.as_deref() == Some(OTHER_MESSAGE_TOO_LARGE)
}

/// Tells whose limit refused a request that is too large, and what to do.
pub fn size_advice(refusal: &Refusal) -> Option<String> {
    /// etcd's allowance for the rest of a message.
    const OVERHEAD: usize = 512 << 10;
    /// What a gRPC server takes that sets no limit, which etcd always does.
    const GRPC_DEFAULT: usize = 4 << 20;
    let (_, limit) = size_and_limit(&refusal.message).filter(|_| !is_other_message_too_large(refusal))?;
    // Only a proxy sends the request on.
    Some(if refusal.message.contains("trying to send") {
        format!("a proxy passes on {limit} bytes at most: send less at once, or raise grpc-proxy's --max-send-bytes")
    } else if limit == GRPC_DEFAULT {
        format!("the limit of {limit} bytes is gRPC's default, so probably that of a proxy: send less at once")
    } else {
        let bytes = limit.checked_sub(OVERHEAD)?;
        format!("the limit is etcd's --max-request-bytes, there {bytes} bytes: send less at once, or raise that flag")
    })
}

/// The numbers of `received message larger than max (9000000 vs. 2097152)`.
pub fn size_and_limit(message: &str) -> Option<(usize, usize)> {
    let (_, numbers) = message.split_once("message larger than max (")?;
    let (size, limit) = numbers.split_once(')')?.0.split_once(" vs. ")?;
    Some((size.parse().ok()?, limit.parse().ok()?))
}

/// Elections follow each other only in an unhealthy cluster.
const MAX_ELECTIONS: u32 = 3;

/// The elections that one read has met.
#[derive(Default)]
pub struct Elections(u32);

impl Elections {
    /// Whether to send the read to the same member again after this refusal.
    pub fn allow_resend(&mut self, refusal: &Refusal) -> bool {
        let is_allowed = self.0 < MAX_ELECTIONS && refusal.message.contains("etcdserver: leader changed");
        if is_allowed {
            reach(Branch::ReadIsResentAfterElection);
            self.0 += 1;
        }
        is_allowed
    }
}
