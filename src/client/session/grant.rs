//! Gets the lease of a session, and leaves none behind if that fails.

use std::sync::Arc;
use std::time::Duration;

use super::cleanup;
use crate::client::Client;
use crate::client::dispatcher::Dispatcher;
use crate::cluster::call::unless_interrupted;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::lease::{LeaseCall, Term, session_ttl_seconds};
use crate::v3::kv::NewLease;
use crate::v3::lease::{Lease, run_traced};

/// A lease whose grant has failed holds nothing, so its revocation gets little time.
const UNUSED_LEASE_TIMEOUT: Duration = Duration::from_millis(500);

/// A revocation can overtake its grant, which a member keeps proposing for up to 7 seconds.
const LATE_GRANT: Duration = Duration::from_secs(8);

pub struct Granted {
    pub term: Term,
    /// Whether a copy of the request is unanswered: see `revoke_late_copy`.
    pub has_late_copy: bool,
}

pub async fn grant(client: &Arc<Client>, dispatcher: &Dispatcher, ttl_ms: i64) -> Result<Granted> {
    let ttl_seconds = session_ttl_seconds(ttl_ms)?;
    let id = NewLease::new(ttl_seconds)?.id;
    let (granted, was_sent) = run_traced(dispatcher.v3(), LeaseCall::GrantOwn { id, ttl_seconds }).await;
    let may_exist = was_sent && !granted.as_ref().is_err_and(|error| error.status() == Status::Api);
    let term = async { renew_if_late(dispatcher, granted?.into_object()?).await }.await;
    if let Some(error) = term.as_ref().err().filter(|_| may_exist) {
        // After a failure of the endpoints, a revocation would now fail too.
        if error.status().is_interruption() {
            cleanup::revoke(client, &Lease::new(Term { id, ttl: UNUSED_LEASE_TIMEOUT, sent_at: clock::uptime() }));
        }
        if Duration::from_secs(ttl_seconds.unsigned_abs()) > LATE_GRANT {
            revoke_later(client, id, || true);
        }
    }
    Ok(Granted { term: term?, has_late_copy: was_sent })
}

/// An unanswered copy of a grant would bring back the lease of a session that ends before the copy is applied.
pub fn revoke_late_copy(client: &Client, lease: Arc<Lease>) {
    revoke_later(client, lease.id, move || lease.is_gone());
}

pub async fn resume(dispatcher: &Dispatcher, id: i64) -> Result<Granted> {
    Ok(Granted {
        term: renew_if_late(dispatcher, dispatcher.lease(LeaseCall::KeepAlive(id)).await?.into_object()?).await?,
        has_late_copy: false,
    })
}

/// After a very slow answer, the session would be lost from the start.
async fn renew_if_late(dispatcher: &Dispatcher, term: Term) -> Result<Term> {
    if term.lost_at() > clock::uptime() {
        return Ok(term);
    }
    dispatcher.lease(LeaseCall::KeepAlive(term.id)).await?.into_object()
}

fn revoke_later(client: &Client, id: i64, is_unused: impl FnOnce() -> bool + Send + 'static) {
    // If this fails, the lease expires.
    _ = client.spawn(|pool| {
        let dispatcher = client.background_dispatcher(pool);
        async move {
            if unless_interrupted(None, &dispatcher.cluster().closed, clock::sleep(LATE_GRANT)).await.is_ok()
                && is_unused()
            {
                drop(dispatcher.lease(LeaseCall::Discard(id)).await);
            }
        }
    });
}
