//! Finds out whether the client's cluster is still there, after a server has reported another id.
//!
//! A survey asks every address of every endpoint. It is a task of its own, because it can take longer than the calls
//! that wait for it.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::Notify;

use super::addresses::Addresses;
use super::cluster_check::{Asking, OwnCluster, anonymous};
use super::cluster_id::ClusterId;
use super::connector::Connector;
use super::deadline::Budget;
use super::exchange::Session;
use super::message::Target;
use super::pool::Pool;
use super::url::Origin;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::rt::clock;
use crate::rt::future::{First, first, join_bounded};
use crate::rt::resources::Resources;

/// The endpoints have so many ticks to answer. A task on a lane stands still between calls, and such a pause counts as
/// one tick, however long it is.
const TICKS: u32 = 15;
const TICK: Duration = Duration::from_millis(100);

/// A survey without a tick for this long is joined by another.
const MAX_STANDSTILL: Duration = Duration::from_millis(500);

/// A list of members is far smaller.
const MAX_RESPONSE: usize = 1 << 20;

/// What the calls of a client share.
#[derive(Default)]
pub struct Surveys {
    /// When a survey has last shown that it runs.
    ticked_at: Mutex<Option<Instant>>,
    /// How many have found the client's cluster.
    confirmations: AtomicU64,
    ended: Notify,
}

impl Surveys {
    /// Returns true if none is running. The caller must then start one.
    fn claim(&self) -> bool {
        let (now, mut ticked_at) = (clock::read(), self.ticked_at.lock());
        ticked_at.take_if(|at| now.saturating_duration_since(*at) >= MAX_STANDSTILL);
        let is_due = ticked_at.is_none();
        ticked_at.get_or_insert(now);
        is_due
    }
}

pub struct Survey {
    own: ClusterId,
    /// The id that the server at `origin` has reported.
    other: ClusterId,
    origin: Arc<Origin>,
    asking: Asking,
}

impl Session<'_> {
    /// Waits until the client follows the cluster `other`, or else returns the id of its own, which still answers.
    pub(super) async fn survey(&self, origin: &Arc<Origin>, other: ClusterId, asking: Asking) -> Option<ClusterId> {
        let surveys = self.own_cluster.surveys();
        let confirmed_before = surveys.confirmations.load(Ordering::Relaxed);
        loop {
            let ended = pin!(surveys.ended.notified());
            let own = self.own_cluster.id().get().filter(|own| *own != other)?;
            if surveys.confirmations.load(Ordering::Relaxed) != confirmed_before {
                return Some(own);
            }
            if surveys.claim() {
                self.own_cluster.start_survey(Survey { own, other, origin: origin.clone(), asking });
            }
            first(ended, pin!(clock::sleep(MAX_STANDSTILL))).await;
        }
    }
}

impl Survey {
    pub async fn run(self, connector: &Connector, cluster: &dyn OwnCluster) {
        let surveys = cluster.surveys();
        let confirmed_before = surveys.confirmations.load(Ordering::Relaxed);
        let asking: Vec<_> =
            cluster.targets().into_iter().map(|target| self.ask_endpoint(connector, cluster, target)).collect();
        let asking = pin!(join_bounded(asking.into_iter(), usize::MAX, Vec::new()));
        if let First::Left(Err(Found)) = first(asking, pin!(run_out_ticks(surveys))).await {
            surveys.confirmations.fetch_add(1, Ordering::Relaxed);
        } else if surveys.confirmations.load(Ordering::Relaxed) == confirmed_before {
            follow(cluster, &self.origin, self.own, self.other);
        }
        *surveys.ticked_at.lock() = None;
        surveys.ended.notify_waiters();
    }

    async fn ask_endpoint(&self, connector: &Connector, cluster: &dyn OwnCluster, target: Target) -> Result<(), Found> {
        let target = anonymous(&target);
        let at = |address| Target { addresses: Some(Addresses::only(address)), ..target.clone() };
        let targets = match connector.addresses_of(&target.origin).await {
            Some(addresses) => addresses.into_iter().map(at).collect(),
            None => vec![target],
        };
        let asking: Vec<_> = targets.into_iter().map(|target| self.ask(connector, cluster, target)).collect();
        join_bounded(asking.into_iter(), usize::MAX, Vec::new()).await.map(drop)
    }

    /// Uses a new connection. An old one may be silent, and the calls that wait may hold all slots of their pool.
    async fn ask(&self, connector: &Connector, own_cluster: &dyn OwnCluster, target: Target) -> Result<(), Found> {
        let pool = &Pool::for_lane(Arc::default());
        let session = Session { connector, pool, own_cluster, max_body: MAX_RESPONSE, long_lived_body: false };
        loop {
            let began = clock::read();
            let reported = match self.asking {
                Asking::OverHttp => session.fetch_cluster_id(&target, &Budget::default()).await.ok().flatten(),
                Asking::OverGrpc => session.fetch_cluster_id_by_grpc(&target).await,
            };
            match reported {
                Some(id) if id == self.own => return Err(Found),
                // The server may have closed the connection only because this task stood still.
                None if clock::since(began) >= MAX_STANDSTILL => {}
                _ => return Ok(()),
            }
        }
    }
}

/// A server has the client's own id. It is an error, because that ends a join at once.
struct Found;

async fn run_out_ticks(surveys: &Surveys) {
    for _ in 0..TICKS {
        let began = clock::read();
        *surveys.ticked_at.lock() = Some(began);
        clock::sleep_until(began + TICK).await;
    }
}

/// Makes `new` the client's cluster, unless that is no longer `old`.
pub(super) fn follow(cluster: &dyn OwnCluster, origin: &Origin, old: ClusterId, new: ClusterId) {
    if cluster.id().replace(old, new) {
        reach(Branch::OtherClusterIsFollowed);
        let text = format!(
            "the cluster was replaced: {origin} has the id {new}, and no endpoint answers with the former id {old}"
        );
        cluster.log().write(Level::Warn, &text);
    }
}
