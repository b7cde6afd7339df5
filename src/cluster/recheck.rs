//! Looks at endpoints that kept callers waiting or are cut off, so that calls need not find out with their own time that one
//! is good again. A look goes on beside the calls, on whatever runtime they run, and needs no thread of its own: in a
//! program that makes no calls nobody has to know.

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

/// A member that needs longer is not good yet.
const RECHECK_TIMEOUT: Duration = Duration::from_secs(3);

/// Begins a look at each endpoint for which it is time.
pub fn start_due_checks(caller: &Caller, endpoints: &Endpoints) {
    for endpoint in endpoints.list() {
        if endpoint.health().begin_look() {
            // A look must not wait behind the requests of which it asks whether they can be answered.
            rt::spawn(caller.cluster.poison.guard(recheck(caller.unbounded(), endpoint.clone())));
        }
    }
}

/// What it finds is noted in the endpoint's condition.
async fn recheck(caller: Caller, endpoint: Arc<Endpoint>) {
    faults::here(Site::Look, endpoint.url().as_bytes());
    if member_check::check_without_lock(&caller, &endpoint, RECHECK_TIMEOUT).await.is_ok() {
        caller.config().log.write(Level::Info, &format!("endpoint {} is good again", endpoint.url()));
    }
}
