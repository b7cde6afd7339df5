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
use crate::common::faults::Place;
use crate::common::log::Level;
use crate::rt::spawn;

/// A member that needs longer is not good yet.
const PATIENCE: Duration = Duration::from_secs(3);

/// Begins a look at each endpoint for which it is time.
pub fn look_where_due(caller: &Caller, endpoints: &Endpoints) {
    for endpoint in endpoints.list() {
        if endpoint.condition().begin_look() {
            // A look must not wait behind the requests of which it asks whether they can be answered.
            spawn::spawn(caller.cluster.trust.guard(look(caller.unbounded(), endpoint.clone())));
        }
    }
}

/// What it finds is noted in the endpoint's condition.
async fn look(caller: Caller, endpoint: Arc<Endpoint>) {
    faults::here(Place::Look, endpoint.url().as_bytes());
    if member_check::look(&caller, &endpoint, PATIENCE).await.is_ok() {
        caller.config().log.write(Level::Info, &format!("endpoint {} is good again", endpoint.url()));
    }
}
