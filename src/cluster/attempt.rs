//! What a protocol implements to run a call at one endpoint, and the four ways in which that can fail.

use std::time::Duration;

use super::endpoint::Endpoint;
use super::health::Proof;
use crate::common::error::{Effect, Error};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::message::Failure;
use crate::net::progress::Progress;

/// An attempt that brought no answer; it decides whether the next endpoint may be asked.
#[derive(Debug)]
pub enum Failed {
    /// The endpoint cannot have acted on the request: every operation may go on.
    NotSent(Error),
    /// The endpoint may have acted on the request: only what may be sent twice goes on.
    Unknown(Error),
    /// The server itself does not know, and may carry the request out later: no write goes on.
    Pending(Error),
    /// Every endpoint would say the same: nothing goes on.
    Final(Error),
}

impl Failed {
    /// Classifies a request that got no complete response.
    pub fn of(failure: Failure, effect: Effect) -> Failed {
        match failure {
            Failure::NotSent(error) if error.status() == Status::InvalidArgument => Failed::Final(error),
            Failure::NotSent(error) => Failed::NotSent(error),
            // The next endpoint would send the same.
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

/// Carries a call out on one endpoint. A server protocol is an implementation of this.
pub trait Attempt: Sync {
    /// What the endpoint answered; it may still be a refusal.
    type Answer: Send;

    fn run<'a>(
        &'a self,
        endpoint: &'a Endpoint,
        budget: &'a Budget,
        progress: &'a Progress,
    ) -> impl Future<Output = Result<Self::Answer, Failed>> + Send + 'a;

    /// What the answer proves about the endpoint.
    fn proof(&self, _answer: &Self::Answer) -> Proof {
        Proof::Alive
    }

    /// Whether an endpoint that has not answered for long shows that it is alive, for which it has `patience`.
    fn is_alive<'a>(
        &'a self,
        _endpoint: &'a Endpoint,
        _patience: Duration,
    ) -> impl Future<Output = Result<(), Error>> + Send + 'a {
        std::future::ready(Ok(()))
    }
}
