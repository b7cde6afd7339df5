//! Tells the application when the cluster becomes unreachable, and reachable again. It probes, because the calls of an
//! idle program show neither, and a call with a short deadline fails on a healthy cluster too.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use super::Client;
use super::dispatcher::Dispatcher;
use crate::cluster::call::unless_interrupted;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check;
use crate::cluster::unavailable::cluster_unavailable;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::callback::task::{CallbackTask, next_step};
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::rt::event_queue::{EventQueue, Producer};
use crate::rt::future::{first, join_bounded};

const DEFAULT_INTERVAL: Duration = Duration::from_secs(1);

/// Longer than an election with etcd's default timers.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// More than the members of any sensible cluster.
const MAX_CONCURRENT_PROBES: usize = 16;

/// Why the cluster has become unreachable, or None if it is reachable again.
pub type Change = Option<Error>;

impl Client {
    /// Reports changes until the context ends, the client is closed or dropped, or the target's queue is freed.
    pub fn monitor_reachability(
        &self,
        context: Option<&Context>,
        interval_ms: i64,
        target: CallbackTarget,
        callback: Box<dyn Fn(Change) + Send>,
    ) -> Result<()> {
        let interval = match u64::try_from(interval_ms) {
            Ok(0) => DEFAULT_INTERVAL,
            Ok(ms) => Duration::from_millis(ms),
            Err(_) => return Err(Error::invalid_argument("interval_ms", "is negative; 0 means one second")),
        };
        let _running = self.enter()?;
        let reserved = target.reserve()?;
        let (context, changes) = (Context::new(context), Arc::<EventQueue<Change>>::default());
        self.spawn(|pool| {
            let (dispatcher, changes) = (self.background_dispatcher(pool), Producer(changes.clone()));
            let (context, target) = (context.clone(), target.clone());
            async move {
                let (probing, freed) = (pin!(monitor(&dispatcher, interval, &changes.0)), pin!(target.queue_freed()));
                let _ = unless_interrupted(Some(&context), &dispatcher.cluster().closed, first(probing, freed)).await;
            }
        })?;
        let closed = self.cluster.closed.token().clone();
        let delivery = async move {
            let _reserved = reserved;
            while let Some(change) = changes.take().await
                && context.status() == Status::Ok
                && !closed.is_cancelled()
            {
                callback(change);
                next_step().await;
            }
        };
        CallbackTask::begin(target, self.shared_poison().guard(delivery));
        Ok(())
    }
}

async fn monitor(dispatcher: &Dispatcher, interval: Duration, changes: &EventQueue<Change>) {
    let (mut was_reachable, mut asks_all) = (true, false);
    loop {
        let failure = probe(dispatcher, asks_all).await.err();
        let is_reachable = failure.is_none();
        // The failure of one endpoint is only a reason to ask all of them next time.
        if asks_all && is_reachable != was_reachable {
            was_reachable = is_reachable;
            changes.add(failure.map(|error| error.redacted(&dispatcher.cluster().secrets)), 0).await;
        }
        asks_all = !is_reachable;
        clock::sleep(interval).await;
    }
}

/// Succeeds if a quorum read does: at the endpoint that a call would try first, or at any.
async fn probe(dispatcher: &Dispatcher, asks_all: bool) -> Result<()> {
    let cluster = dispatcher.cluster();
    if cluster.protocol.get() == Protocol::Auto {
        // Any call detects the protocol, which the read depends on.
        let listed = dispatcher.with_context(within(None, Some(PROBE_TIMEOUT))).members_list().await;
        if cluster.protocol.get() == Protocol::Auto {
            return listed.map(drop);
        }
    }
    let endpoints = cluster.ring.current();
    let (mut round, mut probes) = (endpoints.round(), Vec::new());
    while let Some(endpoint) = round.next_endpoint().filter(|_| asks_all || probes.is_empty()) {
        probes.push(failure_of(dispatcher, endpoint));
    }
    match join_bounded(probes.into_iter(), MAX_CONCURRENT_PROBES, Vec::new()).await {
        Ok(failures) => Err(cluster_unavailable(failures)),
        Err(Reached) => Ok(()),
    }
}

/// Ends the other probes.
struct Reached;

async fn failure_of(dispatcher: &Dispatcher, endpoint: &Endpoint) -> Result<Error, Reached> {
    member_check::check_without_lock(&dispatcher.caller, endpoint, PROBE_TIMEOUT).await.err().ok_or(Reached)
}
