//! Rechecks silent and isolated endpoints, so that calls do not spend their own time to detect a recovery. A check runs
//! alongside the calls on their runtime. It needs no thread, because the result matters only while the program makes
//! calls.

use std::sync::Arc;
use std::time::Duration;

use super::caller::Caller;
use super::endpoint::Endpoint;
use super::member_check;
use super::ring::Endpoints;
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::log::Level;
use crate::rt;

/// A member that takes longer remains unhealthy.
const RECHECK_TIMEOUT: Duration = Duration::from_secs(3);

/// Starts a check of every endpoint that is due for one.
pub fn start_due_checks(caller: &Caller, endpoints: &Endpoints) {
    for endpoint in endpoints.list() {
        if endpoint.health().claim_check() {
            // The check must not wait for a slot that the endpoint's unanswered requests may hold.
            rt::spawn(caller.cluster.poison.guard(recheck(caller.unbounded(), endpoint.clone())));
        }
    }
}

/// Checks the endpoint and updates its health.
async fn recheck(caller: Caller, endpoint: Arc<Endpoint>) {
    faults::here(Site::Look, endpoint.url().as_bytes());
    if member_check::check_without_lock(&caller, &endpoint, RECHECK_TIMEOUT).await.is_ok() {
        caller.config().log.write(Level::Info, &format!("endpoint {} is good again", endpoint.url()));
    }
}
