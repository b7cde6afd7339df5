//! Answers and errors in the form of etcd v2.

use std::io;

use bytes::Bytes;
use etcd_client::{ApiCode, Error, ErrorKind, Outcome};
use futures_util::stream::BoxStream;
use http_body_util::{Either, Full, StreamBody};
use hyper::body::Frame;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderName, HeaderValue, X_CONTENT_TYPE_OPTIONS};
use hyper::{Response, StatusCode};
use serde::Serialize;

const INDEX: HeaderName = HeaderName::from_static("x-etcd-index");
const CLUSTER_ID: HeaderName = HeaderName::from_static("x-etcd-cluster-id");
const JSON: &str = "application/json";

/// A status of gRPC.
const INVALID_ARGUMENT: u32 = 3;

pub type Answer = Response<Either<Full<Bytes>, StreamBody<Frames>>>;

/// The body of a poll. An error cuts the connection.
pub type Frames = BoxStream<'static, io::Result<Frame<Bytes>>>;

pub fn json(status: StatusCode, mut text: String) -> Answer {
    text.push('\n');
    with_type(status, JSON, Either::Left(text.into()))
}

pub fn text(status: StatusCode, text: String) -> Answer {
    with_type(status, "text/plain; charset=utf-8", Either::Left(text.into()))
}

/// Its head is sent at once.
pub fn stream(frames: Frames) -> Answer {
    with_type(StatusCode::OK, JSON, Either::Right(StreamBody::new(frames)))
}

/// An error outside the store.
pub fn message(status: StatusCode, message: &str) -> Answer {
    json(status, serde_json::json!({ "message": message }).to_string())
}

pub fn wrong_method(allowed: &'static str) -> Answer {
    let mut answer = text(StatusCode::METHOD_NOT_ALLOWED, "Method Not Allowed\n".to_owned());
    answer.headers_mut().insert(ALLOW, HeaderValue::from_static(allowed));
    answer.headers_mut().insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    answer
}

/// v2 also sends Raft's index and term. They are left out, because Patroni refuses a term that falls.
pub fn with_index(mut answer: Answer, index: u64) -> Answer {
    answer.headers_mut().insert(INDEX, index.into());
    answer
}

/// 0 if it has none.
pub fn index_of(answer: &Answer) -> u64 {
    answer.headers().get(INDEX).and_then(|index| index.to_str().ok()?.parse().ok()).unwrap_or(0)
}

pub fn with_cluster_id(mut answer: Answer, id: Option<u64>) -> Answer {
    if let Some(id) = id.and_then(|id| HeaderValue::try_from(format!("{id:x}")).ok()) {
        answer.headers_mut().insert(CLUSTER_ID, id);
    }
    answer
}

fn with_type(status: StatusCode, content_type: &'static str, body: Either<Full<Bytes>, StreamBody<Frames>>) -> Answer {
    let mut answer = Response::new(body);
    *answer.status_mut() = status;
    answer.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    answer
}

/// An error of `/v2/keys`.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Refusal {
    #[serde(skip)]
    status: StatusCode,
    error_code: i32,
    message: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    cause: String,
    index: u64,
}

impl Refusal {
    pub fn new(code: ApiCode, cause: impl Into<String>) -> Refusal {
        let message = message_of(code).to_owned();
        Refusal { status: status_of(code), error_code: code.into(), message, cause: cause.into(), index: 0 }
    }

    /// For a request that has had no effect. Clients then try their next URL.
    pub fn unavailable(cause: impl Into<String>) -> Refusal {
        Refusal::new(ApiCode::RAFT_INTERNAL, cause)
    }

    pub fn unauthorized() -> Refusal {
        Refusal::new(ApiCode::UNAUTHORIZED, "Insufficient credentials")
    }

    /// For a write that may have happened. After v2's status 500, Go's client and `curl --retry` would send it again.
    pub fn in_doubt(cause: String) -> Refusal {
        Refusal { status: StatusCode::BAD_REQUEST, ..Refusal::unavailable(cause) }
    }

    /// Makes a client read its keys again, and then poll after `index`.
    pub fn history_is_gone(cause: String, index: u64) -> Refusal {
        Refusal { index, ..Refusal::new(ApiCode::EVENT_INDEX_CLEARED, cause) }
    }

    pub fn into_answer(self, cluster_id: Option<u64>) -> Answer {
        let answer = json(self.status, serde_json::to_string(&self).unwrap_or_default());
        with_cluster_id(with_index(answer, self.index), cluster_id)
    }
}

impl From<Error> for Refusal {
    fn from(error: Error) -> Refusal {
        let cause = || crate::failure::message(&error);
        if error.outcome() != Outcome::NotApplied {
            return Refusal::in_doubt(cause());
        }
        match (error.kind(), error.api_code()) {
            (ErrorKind::InvalidArgument | ErrorKind::Unsupported, _) => Refusal::new(ApiCode::INVALID_FIELD, cause()),
            (ErrorKind::Api, Some(ApiCode::INVALID_FORM)) => Refusal::new(ApiCode::INVALID_FORM, cause()),
            (ErrorKind::Api, Some(ApiCode::UNAUTHORIZED | ApiCode::AUTH_FAILED | ApiCode::PERMISSION_DENIED)) => {
                Refusal::unauthorized()
            }
            (ErrorKind::Api, Some(code)) if is_of_store(code) => Refusal {
                message: error.api_message().unwrap_or_default().to_owned(),
                index: error.api_index().unwrap_or_default(),
                ..Refusal::new(code, error.api_cause().unwrap_or_default())
            },
            // No other gateway would do better, as with a key that is too deep.
            (ErrorKind::Api, None) if error.grpc_code() == Some(INVALID_ARGUMENT) => {
                Refusal::new(ApiCode::INVALID_FIELD, cause())
            }
            _ => Refusal::unavailable(cause()),
        }
    }
}

/// Whether the library has worded the refusal as v2's store does.
fn is_of_store(code: ApiCode) -> bool {
    code < ApiCode::RAFT_INTERNAL || code == ApiCode::EVENT_INDEX_CLEARED
}

fn status_of(code: ApiCode) -> StatusCode {
    match code {
        ApiCode::KEY_NOT_FOUND => StatusCode::NOT_FOUND,
        ApiCode::COMPARE_FAILED | ApiCode::NODE_EXIST => StatusCode::PRECONDITION_FAILED,
        ApiCode::NOT_FILE | ApiCode::DIR_NOT_EMPTY => StatusCode::FORBIDDEN,
        ApiCode::UNAUTHORIZED => StatusCode::UNAUTHORIZED,
        ApiCode::RAFT_INTERNAL => StatusCode::INTERNAL_SERVER_ERROR,
        _ => StatusCode::BAD_REQUEST,
    }
}

/// v2's words for the errors that the gateway finds itself.
fn message_of(code: ApiCode) -> &'static str {
    match code {
        ApiCode::UNAUTHORIZED => "The request requires user authentication",
        ApiCode::PREV_VALUE_REQUIRED => "PrevValue is Required in POST form",
        ApiCode::TTL_NAN => "The given TTL in POST form is not a number",
        ApiCode::INDEX_NAN => "The given index in POST form is not a number",
        ApiCode::INVALID_FIELD => "Invalid field",
        ApiCode::INVALID_FORM => "Invalid POST form",
        ApiCode::REFRESH_VALUE => "Value provided on refresh",
        ApiCode::REFRESH_TTL_REQUIRED => "A TTL must be provided on refresh",
        ApiCode::EVENT_INDEX_CLEARED => "The event in requested index is outdated and cleared",
        _ => "Raft Internal Error",
    }
}
