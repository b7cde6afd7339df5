//! Why a run ends early, why one of its steps does, and which failures it outlasts.

use std::fmt;

use super::report::{Finding, Summary};
use crate::api;
use crate::common::error::{Error as CallError, Outcome, Quoted};
use crate::common::status::Status;
use crate::net::grpc::status::Code;
use crate::types::api_code;
use crate::v3::refusal_code::RefusalCode;

/// One of the two clients.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    /// The v2 store.
    Source,
    /// The v3 store.
    Destination,
}

/// Why a run has not begun, although both sides may work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// The source has none of the paths.
    NoSource,
    /// The source has a queue or a directory with a TTL, and the option for that is missing.
    OptionMissing,
    /// The source is empty, and the copies of earlier runs are probably the only data left.
    EmptyStore,
    /// The root of the copies has a TTL, or is in a directory that has one.
    ExpiringRoot,
}

/// Why a run has ended early.
#[derive(Debug)]
pub enum Error {
    /// The options do not fit each other or the clients. Nothing was sent.
    InvalidOptions(&'static str),
    /// Nothing was changed. The summary has the findings so far.
    Refused(Refusal, Summary),
    /// A call has failed, and repeating it has not helped or would not.
    Failed(Side, api::Error),
    /// This v3 key is in the place of a record, and has another value.
    InvalidRecord(Vec<u8>),
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::InvalidOptions(why) => formatter.write_str(why),
            Error::Refused(refusal, _) => write!(formatter, "nothing was changed, because {}", refusal.reason()),
            Error::Failed(Side::Source, error) => write!(formatter, "at the source: {error}"),
            Error::Failed(Side::Destination, error) => write!(formatter, "at the destination: {error}"),
            Error::InvalidRecord(key) => {
                write!(formatter, "the v3 key {} is no record of this version; delete it", Quoted(key))
            }
        }
    }
}

impl std::error::Error for Error {}

impl Refusal {
    fn reason(self) -> &'static str {
        match self {
            Refusal::NoSource => "the v2 store has none of the paths",
            Refusal::OptionMissing => "queues need renumber, and the TTLs of directories need directory_ttls",
            Refusal::EmptyStore => "the v2 store is empty; force deletes the copies too",
            Refusal::ExpiringRoot => "the copies would expire with their root; remove its TTL over v3",
        }
    }
}

pub type Result<T> = std::result::Result<T, Error>;

/// Why a step has not been taken.
#[derive(Debug, Clone)]
pub enum Setback {
    /// What it has read is outdated, so it begins again at once.
    Changed,
    Failed(CallError),
    InvalidRecord(Vec<u8>),
}

impl From<CallError> for Setback {
    fn from(error: CallError) -> Setback {
        Setback::Failed(error)
    }
}

impl Setback {
    pub fn is_not_applied(&self) -> bool {
        !matches!(self, Setback::Failed(error) if error.outcome() != Outcome::NotApplied)
    }

    pub fn is(&self, code: RefusalCode) -> bool {
        matches!(self, Setback::Failed(error) if code.is_in(error))
    }

    /// `TooDeep` if a request had too many operations, and `TooLarge` if it had too many bytes.
    pub fn exceeded_limit(&self) -> Option<Finding> {
        let Setback::Failed(error) = self else { return None };
        if self.is(RefusalCode::TooManyOps) {
            return Some(Finding::TooDeep);
        }
        // Far above etcd's limit, gRPC itself refuses the request.
        let is_too_large_for_grpc = error.grpc_code() == Code::RESOURCE_EXHAUSTED.0
            && !self.is(RefusalCode::NoSpace)
            && !self.is(RefusalCode::TooManyRequests);
        (self.is(RefusalCode::RequestTooLarge) || is_too_large_for_grpc).then_some(Finding::TooLarge)
    }
}

/// The result of one try of a step.
pub type Try<T> = std::result::Result<T, Setback>;

pub fn has_api_code(error: &CallError, code: i32) -> bool {
    error.server().is_some_and(|server| server.code == code)
}

/// Each step may be repeated, also after a timeout or an unknown outcome.
pub fn is_worth_repeating(error: &CallError) -> bool {
    use RefusalCode::{LeaseExists, LeaseNotFound, TooManyRequests};
    if error.status() == Status::ApiNotServed {
        return false;
    }
    let is_passing_refusal = [TooManyRequests, LeaseExists, LeaseNotFound].iter().any(|code| code.is_in(error))
        || [api_code::RAFT_INTERNAL, api_code::LEADER_ELECT].iter().any(|code| has_api_code(error, *code));
    is_passing_refusal
        || error.status().is_unreachable()
        || error.status() == Status::DeadlineExceeded
        || error.outcome() != Outcome::NotApplied
}
