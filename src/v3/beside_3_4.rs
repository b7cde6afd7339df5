//! Holds back the requests that a member on etcd 3.5 writes to Raft's log in a form that harms the members on 3.4.

use std::time::Duration;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::refusal_code::RefusalCode;
use super::wire::messages::downgrade_request::DowngradeAction;
use super::wire::messages::{DowngradeRequest, DowngradeResponse};
use super::wire::method;
use crate::cluster::attempt::Failed;
use crate::cluster::member_check::ALIVE_TIMEOUT;
use crate::common::backoff::pauses;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::maintenance::Release;

/// The leader looks for the versions of the members every 4 s.
const MAX_WAIT_FOR_VERSION: Duration = Duration::from_secs(10);

/// What a request does to a member on 3.4 if one on 3.5 takes it.
#[derive(Clone, Copy)]
pub enum HarmTo34 {
    /// The member crashes at an entry of a kind that it does not know.
    Crash,
    /// The entry has only a hash, in a new field. So the member lets the user log in with an empty password.
    EmptyPassword,
}

impl EndpointAttempt<'_> {
    /// Fails if a request at this endpoint could do that harm. It asks each time, because a client outlives an upgrade.
    pub async fn require_no_harm(&self, harm: HarmTo34) -> Result<()> {
        if !self.is_3_5_beside_3_4().await? {
            return Ok(());
        }
        let url = self.endpoint.url();
        let error = |consequence| {
            let text = format!("{url} is etcd 3.5 in a cluster whose version is still 3.4, {consequence}");
            Error::new(Status::Unsupported, text).at(url)
        };
        Err(match harm {
            HarmTo34::Crash => error("and this call would crash the members on 3.4; finish the upgrade first").into(),
            // A member on 3.4 passes the password on in a form that all understand, so the next endpoint is tried.
            HarmTo34::EmptyPassword => AttemptError::Failed(Failed::NotSent(error(
                "and the members on 3.4 would store an empty password; call one of those, or finish the upgrade first",
            ))),
        })
    }

    /// Over gRPC, etcd 3.7 tells its release only to a user, although some of these calls need none.
    async fn release_for_anybody(&self) -> Result<Option<Release>> {
        match self.ask_for_release().await {
            Err(AttemptError::Refused(refusal)) if RefusalCode::UserEmpty.is(&refusal) => {
                let target = self.endpoint.request_target(String::new());
                let asking = self.api.cluster().probe.fetch_public_release(self.api.caller.sender(), &target);
                Ok(clock::timeout(ALIVE_TIMEOUT, asking).await.ok().flatten())
            }
            result => result,
        }
    }

    async fn is_3_5_beside_3_4(&self) -> Result<bool> {
        // Some releases of 3.5 tell only root which they are.
        if self.release_for_anybody().await?.is_some_and(|Release([major, minor, _])| (major, minor) != (3, 5)) {
            return Ok(false);
        }
        // Over gRPC, 3.5 shows the cluster's version only by the one downgrade that it would allow. This changes nothing.
        let question = DowngradeRequest { action: DowngradeAction::Validate.into(), version: "3.3".to_owned() };
        let mut pauses = pauses::CALL;
        let began = clock::now();
        let attempt_error = loop {
            match self.send_auxiliary::<DowngradeResponse>(method::DOWNGRADE, &question).await {
                Ok(response) => return Ok(response.version.starts_with("3.4.")),
                // A new cluster has no version for its first seconds.
                Err(AttemptError::Refused(refusal))
                    if RefusalCode::ClusterVersionUnavailable.is(&refusal)
                        && clock::since(began) < MAX_WAIT_FOR_VERSION =>
                {
                    clock::sleep(pauses.next_pause()).await;
                }
                Err(attempt_error) => break attempt_error,
            }
        };
        if let AttemptError::Refused(refusal) = &attempt_error {
            match RefusalCode::of(refusal) {
                // etcd looks for a running downgrade only after it has accepted the version.
                Some(RefusalCode::DowngradeInProcess) => return Ok(true),
                Some(RefusalCode::DowngradeTargetVersion) | None => return Ok(false),
                // The request itself needs the same rights, but a member on 3.4 would crash before it has denied them.
                Some(_) => return Err(attempt_error),
            }
        }
        if attempt_error.is_method_barred() { Ok(false) } else { Err(attempt_error) }
    }
}
