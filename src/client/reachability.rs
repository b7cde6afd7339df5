//! Tells the application when the cluster becomes unreachable, and reachable again. It probes, because the calls of an
//! idle program show neither, and a call with a short deadline fails on a healthy cluster too.

use std::pin::pin;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::coop;

use super::Client;
use super::dispatcher::{Answerer, Dispatcher};
use crate::cluster::call::unless_interrupted;
use crate::cluster::member_check;
use crate::cluster::member_check::{QUORUM_TIMEOUT, Question};
use crate::cluster::unavailable::cluster_unavailable;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::callback::task::{CallbackTask, next_step};
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::rt::future::{first, first_success};

const DEFAULT_INTERVAL: Duration = Duration::from_secs(1);

/// Probing pauses while this many changes wait for the callback.
const MAX_UNREPORTED: usize = 1024;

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
        let (context, (sender, mut changes)) = (Context::new(context), mpsc::channel(MAX_UNREPORTED));
        self.spawn(|pool| {
            let dispatcher = self.background_dispatcher(pool);
            let (context, target) = (context.clone(), target.clone());
            async move {
                let (probing, freed) = (pin!(monitor(&dispatcher, interval, &sender)), pin!(target.queue_freed()));
                let _ = unless_interrupted(Some(&context), &dispatcher.cluster().closed, first(probing, freed)).await;
            }
        })?;
        let closed = self.cluster.closed.token().clone();
        let delivery = async move {
            let _reserved = reserved;
            // A Rust host may poll its queue inside a task, whose budget must not delay this.
            while let Some(change) = coop::unconstrained(changes.recv()).await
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

async fn monitor(dispatcher: &Dispatcher, interval: Duration, changes: &mpsc::Sender<Change>) {
    let (mut was_reachable, mut asks_all) = (true, false);
    loop {
        let failure = probe(dispatcher, asks_all).await.err();
        let is_reachable = failure.is_none();
        // The failure of one endpoint is only a reason to ask all of them next time.
        if asks_all && is_reachable != was_reachable {
            was_reachable = is_reachable;
            let change = failure.map(|error| dispatcher.cluster().redact(error));
            if changes.send(change).await.is_err() {
                return;
            }
        }
        asks_all = !is_reachable;
        clock::sleep(interval).await;
    }
}

/// Succeeds if a quorum read does: at the endpoint that a call would try first, or at any.
async fn probe(dispatcher: &Dispatcher, asks_all: bool) -> Result<()> {
    let cluster = dispatcher.cluster();
    // The read depends on the verdict.
    dispatcher.with_context(within(None, Some(QUORUM_TIMEOUT))).for_members(Answerer::OwnCluster).await?;
    let asked: Vec<_> = cluster.ring.current().round().take(if asks_all { usize::MAX } else { 1 }).collect();
    let checks: Vec<_> = asked
        .iter()
        .map(|endpoint| member_check::check(&dispatcher.caller, endpoint, Question::Quorum, QUORUM_TIMEOUT))
        .collect();
    first_success(checks).await.map(drop).map_err(cluster_unavailable)
}
