//! What a protocol implements to run a call at one endpoint, and the four ways in which that can fail.

use std::time::Duration;

use super::endpoint::Endpoint;
use super::health::Proof;
use crate::common::error::{Effect, Error};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::message::Failure;
use crate::net::progress::Progress;

/// How an attempt failed. This decides whether the call may be retried at the next endpoint.
#[derive(Debug, Clone)]
pub enum Failed {
    /// The endpoint cannot have acted on the request. Any operation may be retried.
    NotSent(Error),
    /// The endpoint may have acted on the request. Only operations that are safe to resend are retried.
    Unknown(Error),
    /// The server does not know the outcome and may still apply the request. Writes are not retried.
    Pending(Error),
    /// Every endpoint would fail in the same way. Nothing is retried.
    Final(Error),
}

impl Failed {
    /// Classifies a request that got no complete response.
    pub fn classify(failure: Failure, effect: Effect) -> Failed {
        match failure {
            Failure::NotSent(error) if error.status() == Status::InvalidArgument => Failed::Final(error),
            Failure::NotSent(error) => Failed::NotSent(error),
            // The next endpoint would send an equally large response.
            Failure::Unknown(error) if matches!(error.status(), Status::TooLarge | Status::NoMemory) => {
                let outcome = effect.outcome_if_unanswered();
                Failed::Final(error.with_outcome(outcome))
            }
            Failure::Unknown(error) => Failed::Unknown(error),
        }
    }

    pub fn into_error(self) -> Error {
        match self {
            Failed::NotSent(error) | Failed::Unknown(error) | Failed::Pending(error) | Failed::Final(error) => error,
        }
    }
}

/// Runs a call at one endpoint. Each protocol implements this.
pub trait Attempt: Sync {
    /// The endpoint's response, which may be a refusal.
    type Response: Send;

    fn run<'a>(
        &'a self,
        endpoint: &'a Endpoint,
        budget: &'a Budget,
        progress: &'a Progress,
    ) -> impl Future<Output = Result<Self::Response, Failed>> + Send + 'a;

    /// What the response proves about the endpoint's health.
    fn proof(&self, _answer: &Self::Response) -> Proof {
        Proof::Alive
    }

    /// Whether a healthy member may work on it for longer than `MAX_WAIT`.
    fn may_take_long(&self) -> bool {
        false
    }

    /// Checks whether a slow endpoint is still alive, within the given timeout.
    fn is_alive<'a>(
        &'a self,
        _endpoint: &'a Endpoint,
        _timeout: Duration,
    ) -> impl Future<Output = Result<(), Error>> + Send + 'a {
        std::future::ready(Ok(()))
    }
}
