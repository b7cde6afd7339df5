//! A survey asks every address of every endpoint for the id of its cluster, and decides which one the client follows. It
//! is a task of its own, because it can take longer than the calls that wait for it.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::Duration;

use super::cluster_check::{OwnCluster, anonymous, log_replacement};
use super::cluster_id::{ClusterId, Reported};
use super::connector::Connector;
use super::deadline::{Budget, MIN_RETRY_TIME};
use super::dns::addresses::Addresses;
use super::exchange::Sender;
use super::grpc::channel::Sharing;
use super::identity::{Decision, Knowledge};
use super::message::Target;
use super::pool::Pool;
use super::url::Origin;
use crate::common::error::short_list;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::rt::future::join_bounded;
use crate::rt::resources::Resources;

/// Time is counted in ticks. A task on a lane stands still between calls, and such a pause counts as one, however long.
const TICK: Duration = Duration::from_millis(100);
/// After the first answer, the others have so many ticks if the client might have to change its cluster.
const TICKS_IN_DOUBT: u32 = 15;
/// They have so many if all answers agree, so that an endpoint that is down holds up a new client only briefly.
const TICKS_IN_AGREEMENT: u32 = 3;
/// A list of members is far smaller.
const MAX_RESPONSE: usize = 1 << 20;

/// How servers are asked for their id.
#[derive(Clone, Copy)]
pub enum Asking {
    OverHttp,
    OverGrpc,
}

pub struct Survey {
    pub known: Knowledge,
    /// The server whose id has caused the survey, if one has.
    pub stranger: Option<(Arc<Origin>, ClusterId)>,
    pub asking: Asking,
}

#[derive(Default)]
struct Answers {
    /// Those that can tell an id. A name counts as one until it is resolved.
    servers: usize,
    /// Those that have neither answered nor failed.
    silent: usize,
    /// Those that have shaken hands and owe their id. A member tells it only between two commits to its disk.
    busy: usize,
    /// Whether a server has answered, with an id or without.
    has_any: bool,
    ids: Vec<(Arc<Origin>, ClusterId)>,
    /// The clusters that have proven a quorum.
    with_quorum: Vec<ClusterId>,
    open_proofs: usize,
}

impl Answers {
    fn count(&self, id: Option<ClusterId>) -> usize {
        self.ids.iter().filter(|(_, other)| Some(*other) == id).count()
    }

    fn has_majority(&self, id: Option<ClusterId>) -> bool {
        2 * self.count(id) > self.servers
    }

    /// The id that more servers have than any other.
    fn leading(&self) -> Option<ClusterId> {
        let ids = || self.ids.iter().map(|(_, id)| Some(*id));
        let most = ids().max_by_key(|id| self.count(*id))?;
        most.filter(|_| ids().all(|id| id == most || self.count(id) < self.count(most)))
    }
}

impl Survey {
    pub async fn run(self, connector: &Connector, cluster: &dyn OwnCluster) {
        // New connections, because an old one may be silent, and the calls that wait may hold all permits of their pool.
        let (pool, targets) = (&Pool::for_lane(Arc::default()), cluster.targets());
        let sender = Sender { connector, pool, own_cluster: cluster, max_body: MAX_RESPONSE, long_lived_body: false };
        let answers = Mutex::new(Answers { servers: targets.len(), silent: targets.len(), ..Answers::default() });
        let asking: Vec<_> = targets.iter().map(|target| self.ask_endpoint(sender, target, &answers)).collect();
        let (mut asking, mut waiting) = (pin!(join(asking)), pin!(self.wait(cluster, &answers)));
        std::future::poll_fn(|context| {
            match asking.as_mut().poll(context).is_ready() || self.is_decided(&answers.lock()) {
                true => Poll::Ready(()),
                false => waiting.as_mut().poll(context),
            }
        })
        .await;
        let answers = std::mem::take(&mut *answers.lock());
        self.conclude(cluster, &answers);
    }

    /// Completes when the silent servers have had their time, or the survey is void.
    async fn wait(&self, cluster: &dyn OwnCluster, answers: &Mutex<Answers>) {
        let (mut before_first, mut since_first) = (0, 0);
        while cluster.identity().tick(self.known.round) {
            clock::sleep(TICK).await;
            let answers = answers.lock();
            *if answers.has_any { &mut since_first } else { &mut before_first } += 1;
            let is_clear = self.agrees(&answers) && (answers.ids.is_empty() || answers.busy <= answers.ids.len());
            let allowed = if is_clear { TICKS_IN_AGREEMENT + before_first } else { TICKS_IN_DOUBT };
            if since_first >= allowed || before_first >= 2 * TICKS_IN_DOUBT {
                return;
            }
        }
    }

    fn agrees(&self, answers: &Answers) -> bool {
        self.stranger.is_none() && answers.count(self.known.own.or(answers.leading())) == answers.ids.len()
    }

    /// Whether no further answer is worth waiting for. Servers that refuse are, if they could change the result.
    fn is_decided(&self, answers: &Answers) -> bool {
        let Knowledge { own, is_settled, is_compared, .. } = self.known;
        if is_settled {
            return answers.count(own) > 0;
        }
        let is_chosen = |id| id == own || !is_compared || answers.open_proofs == 0;
        (answers.has_majority(answers.leading()) && is_chosen(answers.leading()))
            || (answers.silent == 0
                && self.agrees(answers)
                && (2 * answers.ids.len() >= answers.servers || answers.ids.is_empty()))
    }

    fn choose(&self, answers: &Answers) -> Option<ClusterId> {
        let Knowledge { own, former, is_settled, is_compared, .. } = self.known;
        let has_quorum = |id: &ClusterId| answers.with_quorum.contains(id);
        // A review proves nothing against a cluster that only takes no new connection.
        let is_missing = own.is_some() && answers.count(own) == 0;
        if is_missing && is_compared && answers.busy > 0 && !answers.has_majority(answers.leading()) {
            return own;
        }
        if is_missing && (self.stranger.is_some() || !is_compared) {
            return answers.leading().or(self.stranger.as_ref().or(answers.ids.first()).map(|(_, id)| *id));
        }
        if is_settled || answers.has_majority(own) {
            return own;
        }
        let leading = answers.leading().filter(|id| !is_missing || answers.has_majority(Some(*id)));
        former.filter(has_quorum).or(leading.filter(|id| !is_compared || has_quorum(id))).or(own)
    }

    fn conclude(&self, cluster: &dyn OwnCluster, answers: &Answers) {
        let id = self.choose(answers);
        let is_settled = answers.has_majority(id) || answers.servers == 0;
        let missing = self.known.own.filter(|own| answers.count(Some(*own)) == 0);
        let decision = Decision { id, missing, is_settled, has_answers: answers.has_any };
        if !answers.ids.is_empty() && answers.leading().is_none() && !self.known.is_settled {
            let list: Vec<_> = answers.ids.iter().map(|(origin, id)| format!("{origin} has {id}")).collect();
            let text = format!(
                "the endpoints belong to different clusters, and none has most of them: {}; remove the wrong ones, or \
                 name the right id with «etcd_config_set_cluster_id»",
                short_list(&list, ", ")
            );
            cluster.log().write(Level::Warn, &text);
        }
        if let Some(old) = cluster.identity().conclude(self.known.round, &decision)
            && let Some((origin, new)) = self.stranger.iter().chain(&answers.ids).find(|(_, other)| Some(*other) == id)
        {
            log_replacement(cluster, origin, old, *new, answers.count(Some(old)) > 0);
        }
    }

    async fn ask_endpoint(&self, sender: Sender<'_>, target: &Target, answers: &Mutex<Answers>) {
        let at = |address| Target { addresses: Some(Addresses::only(address)), ..target.clone() };
        let addresses = sender.connector.addresses_of(&target.origin).await.unwrap_or_default();
        let (v4, v6): (Vec<_>, Vec<_>) = addresses.into_iter().partition(SocketAddr::is_ipv4);
        let mut families: Vec<Vec<Target>> = [v4, v6].map(|family| family.into_iter().map(at).collect()).into();
        families.retain(|family| !family.is_empty());
        if families.is_empty() {
            families.push(vec![target.clone()]);
        }
        answers.lock().servers += families.iter().map(Vec::len).max().unwrap_or(1) - 1;
        answers.lock().silent += families.iter().map(Vec::len).sum::<usize>() - 1;
        // A server can have an address of each family and listen on one, so only the family that answers first is counted.
        let counted = &OnceLock::new();
        let mut asking = Vec::new();
        for (number, family) in families.iter().enumerate() {
            for target in family {
                asking
                    .push(self.ask_server(sender, target, answers, move || *counted.get_or_init(|| number) == number));
            }
        }
        join(asking).await;
    }

    /// Asks until it has an answer.
    async fn ask_server(
        &self,
        sender: Sender<'_>,
        target: &Target,
        answers: &Mutex<Answers>,
        is_counted: impl Fn() -> bool,
    ) {
        let (advertised_by, target, query) = (target.cluster, &anonymous(target), sender.connector.cluster_id_query);
        let ask = || async move {
            match self.asking {
                Asking::OverHttp => Some((sender.fetch_cluster_id(target, &Budget::default()).await.ok()?, None)),
                Asking::OverGrpc => {
                    let channel = sender.connect_grpc(target, Sharing::OneTask).await.ok()?;
                    answers.lock().busy += 1;
                    let reported = query.send_grpc(channel.clone()).await;
                    answers.lock().busy -= 1;
                    Some((reported.ok().filter(|reported| *reported != Reported::NotYet)?.id(), Some(channel)))
                }
            }
        };
        let mut answer = ask().await;
        answers.lock().silent -= 1;
        let (id, channel) = loop {
            if let Some(answer) = answer {
                break answer;
            }
            clock::sleep(MIN_RETRY_TIME).await;
            answer = ask().await;
        };
        if !is_counted() {
            return;
        }
        answers.lock().has_any = true;
        // An advertised address, such as localhost, may lead to an unrelated cluster from here.
        let Some(id) = id.filter(|id| advertised_by.is_none() || [advertised_by, self.known.own].contains(&Some(*id)))
        else {
            answers.lock().servers -= 1;
            return;
        };
        answers.lock().ids.push((target.origin.clone(), id));
        if self.known.is_compared && !self.known.is_settled && Some(id) != self.known.own {
            answers.lock().open_proofs += 1;
            let has_quorum = match channel {
                Some(channel) => query.has_quorum(channel).await,
                None => sender.is_healthy_over_http(target).await,
            };
            let mut answers = answers.lock();
            answers.open_proofs -= 1;
            answers.with_quorum.extend(has_quorum.then_some(id));
        }
    }
}

async fn join(futures: Vec<impl Future<Output = ()>>) {
    let futures: Vec<_> = futures.into_iter().map(infallible).collect();
    let Ok(_) = join_bounded(futures.into_iter(), usize::MAX, Vec::new()).await;
}

async fn infallible(future: impl Future<Output = ()>) -> Result<(), Infallible> {
    future.await;
    Ok(())
}
