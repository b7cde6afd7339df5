//! Removes from etcd, in the background, what the application has given up: a lease, or a key that it holds. A cleanup
//! keeps the client alive, and continues while the client closes, until the lease has expired by the client's clock.
//!
//! etcd gives every lease its whole TTL again when it comes back. So the cleanup of a session stays pending after that time,
//! for as long as the client is open.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::Semaphore;

use super::Client;
use crate::cluster::call::unless_interrupted;
use crate::cluster::caller::Boxed;
use crate::cluster::retry::{Retries, TRY_TIMEOUT};
use crate::common::error::Result;
use crate::common::log::Level;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::clock::CHECK_INTERVAL;
use crate::rt::context::Context;
use crate::rt::future::{BoxFuture, First, first, join};
use crate::rt::ownership::End;
use crate::rt::runtime::Limit;
use crate::rt::wait_group::WaitGroup;
use crate::types::lease::{LeaseCall, Term};
use crate::v3::Api;
use crate::v3::lease::{Lease, emptied, is_not_found};

const STEP_TIMEOUT: Duration = Duration::from_secs(3);

/// Enough for etcd to write many at once, and few enough to leave room for the application's calls.
const MAX_STEPS: usize = 128;

/// The most that closing keeps of its timeout for stopping the threads.
const STOP_TIME: Duration = Duration::from_millis(200);

/// Receipts keep nobody waiting, so their removal gets little time.
const RECEIPTS_TIMEOUT: Duration = Duration::from_secs(1);

/// The most that closing spends on the empty leases of TTLs, which keep nobody waiting either.
const EMPTIED_TIMEOUT: Duration = Duration::from_secs(1);

/// One try of a cleanup. It must be safe to repeat.
pub type Step = Box<dyn Fn(Api) -> Boxed<()> + Send + Sync>;

pub struct Cleanups {
    running: Arc<WaitGroup>,
    steps: Arc<Semaphore>,
}

impl Default for Cleanups {
    fn default() -> Cleanups {
        Cleanups { running: Arc::default(), steps: Arc::new(Semaphore::new(MAX_STEPS)) }
    }
}

/// Repeats `step` until it succeeds or the lease has ended in etcd.
pub fn start(client: &Arc<Client>, lease: &Arc<Lease>, step: Step) {
    if lease.is_gone() {
        return;
    }
    // etcd keeps a lease longer after an election, so an expired one gets a try too. Closing does not wait for that.
    let running = (!lease.time_to_live().is_zero()).then(|| client.cleanups.running.enter_owned());
    let (owner, lease) = (client.clone(), lease.clone());
    // Without a background thread nothing renews the lease either, so it expires.
    let _ = client.spawn(|pool| async move {
        let time_limit = async {
            if running.is_none() {
                clock::sleep(STEP_TIMEOUT).await;
            }
            while !lease.time_to_live().is_zero() {
                clock::sleep(lease.time_to_live().min(CHECK_INTERVAL)).await;
            }
        };
        let (api, steps) = (owner.background_api(pool), owner.cleanups.steps.clone());
        let has_expired =
            first(pin!(repeat(&steps, &api, &|api| step(api))), pin!(time_limit)).await == First::Right(());
        drop((running, owner));
        if has_expired && lease.session_cluster.get().is_some() {
            let late_step = |api| -> BoxFuture<'_, _> { Box::pin(step_after_expiry(api, &lease, &step)) };
            first(pin!(api.cluster().closed.closed()), pin!(repeat(&steps, &api, &late_step))).await;
        }
    });
}

async fn repeat<'a>(steps: &Semaphore, api: &Api, step: &(dyn Fn(Api) -> BoxFuture<'a, Result<()>> + Sync)) {
    loop {
        // The permit is kept during the pauses, so that many cleanups do not flood a cluster that is down. It passes on now and
        // then, so that those which etcd refuses do not hold up the others.
        let _permit = steps.acquire().await;
        let turn = api.with_context(Some(Context::for_cleanup(TRY_TIMEOUT)));
        let mut retries = Retries::until_done().with_timeout(STEP_TIMEOUT);
        if Box::pin(retries.run(&turn.caller, &|caller| step(turn.with_caller(caller)))).await.is_ok() {
            return;
        }
    }
}

/// The read also shows which cluster has come back. Another one may have given the lease's id to somebody else.
async fn step_after_expiry(api: Api, lease: &Lease, step: &Step) -> Result<()> {
    // After a detach, another process may have taken the lease over with its entries.
    if lease.is_gone() || lease.ownership.ended() == Some(End::Detached) {
        return Ok(());
    }
    match api.lease(LeaseCall::Get { id: lease.id, with_keys: false }).await {
        Ok(_) if lease.session_cluster.get() == Some(&api.cluster().membership.id()) => step(api).await,
        Err(error) if error.status() != Status::Api => Err(error),
        _ => Ok(()),
    }
}

/// Revokes a lease in the background, unless that has been started before.
pub fn revoke(client: &Arc<Client>, lease: &Arc<Lease>) {
    // Entered before the claim, so that a thread that closes the client and loses the claim still waits.
    let _starting = client.cleanups.running.enter();
    if lease.claim_revocation() {
        let revoked = lease.clone();
        start(client, lease, Box::new(move |api| revoke_once(api, revoked.clone())));
    }
}

fn revoke_once(api: Api, lease: Arc<Lease>) -> Boxed<()> {
    Box::pin(async move {
        match discard(&api, &lease).await {
            // Another try would be refused too.
            Err(error) if error.status() == Status::Api => {
                let text = format!("lease {:x} stays until it expires: {}", lease.id, error.message());
                api.config().log.write(Level::Warn, &text);
                Ok(())
            }
            result => result,
        }
    })
}

/// Revokes a lease that may be gone already.
pub async fn discard(api: &Api, lease: &Lease) -> Result<()> {
    match api.lease(LeaseCall::Revoke(lease.id)).await {
        Err(error) if !is_not_found(&error) => return Err(error),
        _ => lease.set_gone(),
    }
    Ok(())
}

/// Ends all sessions of a client that closes, and starts to revoke those that are not detached, and its receipts.
pub fn release_all(client: &Arc<Client>) {
    let _starting = client.cleanups.running.enter();
    let mut leases = client.state.v3.leases.close();
    // All end before the first is revoked, or a waiter of this client could still win a lock that has become free.
    leases.retain(|lease| lease.ownership.end(End::Released) != Some(End::Detached));
    leases.iter().for_each(|lease| revoke(client, lease));
    for id in client.state.v3.receipts.take_leases() {
        revoke(client, &Lease::new(Term { id, ttl: RECEIPTS_TIMEOUT, sent_at: clock::uptime() }));
    }
}

/// Revokes the leases that writes have emptied, beside the other cleanups. It is a blocking call, and so starts no thread.
fn revoke_emptied(client: &Client, until: Option<Instant>) {
    let mut leases = client.state.compat.lease_pool.take_unwanted();
    leases.extend(client.state.v3.last_puts.take_emptied(usize::MAX));
    if leases.is_empty() && !client.state.v3.running_revokes.has_any() {
        return;
    }
    let left = until.map_or(EMPTIED_TIMEOUT, |until| until.saturating_duration_since(clock::now()));
    let context = Context::for_cleanup(left.min(EMPTIED_TIMEOUT));
    let api = client.background_api(client.pool.unbounded()).with_context(Some(context.clone()));
    let revoking = async move {
        let revoking = join(emptied::revoke_all(&api, &leases), api.state.running_revokes.ended());
        drop(unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, revoking).await);
    };
    let limit = Limit { context: Some(&context), deadline: context.deadline(), may_share_request: false };
    drop(client.runtime.run(Box::pin(revoking), limit));
}

/// Finishes the cleanups, but returns early enough to stop the client's threads by `until`.
pub fn finish(client: &Client, until: Option<Instant>) {
    let until = until.map(|until| until - (until.saturating_duration_since(clock::now()) / 4).min(STOP_TIME));
    revoke_emptied(client, until);
    if client.cleanups.running.wait_for_zero(until) > 0 {
        let text = "etcd did not answer before the client closed, so its leases stay until they expire";
        client.cluster.config.log.write(Level::Warn, text);
    }
}
