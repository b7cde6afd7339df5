//! A vote asks every address of every endpoint for the id of its cluster, and `tally.rs` says which one the client then
//! follows. It is a task of its own, because it can take longer than the calls that wait for it.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::Duration;

use tokio::sync::Notify;

use super::identity::{Knowledge, ServerId};
use super::protocol::FIRST_WITHOUT_V2;
use super::tally::Tally;
use crate::cluster::Cluster;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::probe::{may_lack_v2, suggests_no_v2};
use crate::common::error::short_list;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::net::cluster_check::Asking;
use crate::net::cluster_id::{ClusterId, Reported};
use crate::net::deadline::{Budget, MIN_RETRY_TIME};
use crate::net::exchange::Sender;
use crate::net::grpc::channel::{Channel, Sharing};
use crate::net::message::Target;
use crate::net::pool::Pool;
use crate::rt::clock;
use crate::rt::future::{First, first, join, join_all};

/// Time is counted in ticks. Without a thread, a task stands still between calls, and such a pause counts as one.
const TICK: Duration = Duration::from_millis(100);
/// After the first answer, the others have so many ticks if the client might have to change its cluster.
const TICKS_IN_DOUBT: u32 = 15;
/// They have so many if all answers agree, so that an endpoint that is down holds up a new client only briefly.
const TICKS_IN_AGREEMENT: u32 = 3;
/// They have so many if only their releases are still of interest.
const TICKS_AFTER_DECISION: u32 = 1;
/// A proof of a quorum waits at most so many for the release of a server that has refused v2.
const TICKS_FOR_RELEASE: u32 = 8;
/// A server with v2 that has given the last vote no answer over gRPC has so many for it in this one.
const TICKS_FOR_GRPC: u32 = 8;
pub const PATIENCE_IN_AGREEMENT: Duration = TICK.saturating_mul(TICKS_IN_AGREEMENT);
/// The limit for the size of an answer. A list of members is far smaller.
const MAX_RESPONSE: usize = 1 << 20;

struct Answer {
    /// None if the server tells none, as some proxies do.
    id: Option<ClusterId>,
    /// The connection, if the server was asked over gRPC.
    channel: Option<Arc<Channel>>,
    is_too_new_for_v2: bool,
}

pub struct Vote {
    caller: Caller,
    endpoints: Vec<Arc<Endpoint>>,
    known: Knowledge,
    asking: Asking,
    tally: Mutex<Tally>,
    /// Notified when every server has answered or failed.
    all_heard: Notify,
}

impl Vote {
    pub fn new(cluster: Arc<Cluster>, known: Knowledge, foreign_server: Option<ServerId>, asking: Asking) -> Vote {
        let endpoints = cluster.ring.current().list().to_vec();
        let tally =
            Tally { known, foreign_server, servers: endpoints.len(), silent: endpoints.len(), ..Tally::default() };
        // New connections, because an old one may be silent, and the calls that wait may hold all permits of their
        // pool.
        let caller = Caller::new(cluster, Pool::separate(), None);
        Vote { caller, endpoints, known, asking, tally: Mutex::new(tally), all_heard: Notify::new() }
    }

    pub async fn run(self) {
        let asking: Vec<_> = self.endpoints.iter().map(|endpoint| self.ask_endpoint(endpoint)).collect();
        let mut asking = pin!(join_all(asking));
        let mut waiting = pin!(self.wait());
        std::future::poll_fn(|context| {
            match asking.as_mut().poll(context).is_ready() || self.tally.lock().is_complete() {
                true => Poll::Ready(()),
                false => waiting.as_mut().poll(context),
            }
        })
        .await;
        let tally = std::mem::take(&mut *self.tally.lock());
        self.conclude(&tally);
    }

    /// Completes when the silent servers have had their time, or the vote is void.
    async fn wait(&self) {
        let mut before_first = 0;
        let mut since_first = 0;
        while !self.caller.cluster.identity.is_void(&self.known) {
            clock::sleep(TICK).await;
            let tally = self.tally.lock();
            if tally.has_answers || !tally.refusing_v2.is_empty() {
                since_first += 1;
            } else {
                before_first += 1;
            }
            let allowed = if tally.is_decided() && tally.open_releases == 0 {
                TICKS_AFTER_DECISION + before_first
            } else if tally.is_clear() {
                TICKS_IN_AGREEMENT + before_first
            } else {
                TICKS_IN_DOUBT
            };
            if since_first >= allowed || before_first >= 2 * TICKS_IN_DOUBT {
                return;
            }
        }
    }

    fn conclude(&self, tally: &Tally) {
        let cluster = &self.caller.cluster;
        let decision = tally.decision();
        // A void vote was cut short, so its answers may only seem to be tied.
        if tally.is_tied() && !cluster.identity.is_void(&self.known) {
            let list: Vec<_> = tally.ids.iter().map(|(origin, id)| format!("{origin} has {id}")).collect();
            let text = format!(
                "the endpoints belong to different clusters, and none has most of them: {}; remove the wrong ones, or \
                 name the right id with «etcd_config_set_cluster_id»",
                short_list(&list, ", ")
            );
            cluster.config.log.write(Level::Warn, &text);
        }
        if let Some(old) = cluster.identity.conclude(&self.known, &decision)
            && let Some((origin, new)) =
                tally.foreign_server.iter().chain(&tally.ids).find(|(_, id)| Some(*id) == decision.id)
        {
            cluster.log_replacement(origin, old, *new, tally.count(Some(old)) > 0);
        }
    }

    fn sender(&self) -> Sender<'_> {
        Sender { max_body: MAX_RESPONSE, ..self.caller.sender() }
    }

    async fn ask_endpoint(&self, endpoint: &Endpoint) {
        let target = endpoint.request_target(String::new());
        let families = self.caller.cluster.targets_by_family(&target).await;
        let servers = families.iter().map(Vec::len).max().unwrap_or(1);
        if servers > 1 {
            self.tally.lock().with_several_servers.push(target.origin.clone());
        }
        self.tally.lock().servers += servers - 1;
        self.tally.lock().silent += families.iter().map(Vec::len).sum::<usize>() - 1;
        // A server can have an address of each family and listen on one, so only the family that answers first is
        // counted.
        let counted = &OnceLock::new();
        let mut asking = Vec::new();
        for (number, family) in families.iter().enumerate() {
            for target in family {
                asking.push(self.ask_server(target, move || *counted.get_or_init(|| number) == number));
            }
        }
        join_all(asking).await;
    }

    /// Asks until it has an answer.
    async fn ask_server(&self, target: &Target, is_counted: impl Fn() -> bool) {
        let advertised_by = target.cluster;
        let target = &target.anonymous();
        let tally = &self.tally;
        let mut answer = self.ask_for_id(target).await;
        tally.lock().silent -= 1;
        if tally.lock().silent == 0 {
            self.all_heard.notify_waiters();
        }
        let Answer { id, channel, is_too_new_for_v2 } = loop {
            if let Some(answer) = answer {
                break answer;
            }
            clock::sleep(MIN_RETRY_TIME).await;
            answer = self.ask_for_id(target).await;
        };
        if !is_counted() {
            return;
        }
        tally.lock().has_answers = true;
        // An advertised address, such as localhost, may lead to an unrelated cluster from here.
        let Some(id) = id.filter(|id| advertised_by.is_none() || [advertised_by, self.known.own].contains(&Some(*id)))
        else {
            tally.lock().servers -= 1;
            return;
        };
        tally.lock().ids.push((target.origin.clone(), id));
        self.caller.cluster.identity.on_id_at(&target.origin, id);
        if is_too_new_for_v2 {
            tally.lock().too_new_for_v2.push((target.origin.clone(), id));
        }
        if channel.is_none() {
            tally.lock().serving_v2.push(id);
            self.caller.cluster.identity.on_v2_served(target, id);
        }
        let mixed = tally.lock().mixed_cluster(id);
        if let Some(mixed) = mixed {
            self.caller.cluster.identity.on_mixed_cluster(&self.known, mixed);
        }
        if self.known.has_voted && !self.known.is_settled && Some(id) != self.known.own {
            tally.lock().open_proofs += 1;
            let has_quorum = match channel {
                Some(channel) => self.caller.cluster.probe.has_quorum(channel).await == Some(true),
                None => self.server_with_v2_proves_quorum(target, id).await,
            };
            let mut tally = tally.lock();
            tally.open_proofs -= 1;
            if has_quorum {
                tally.with_quorum.push(id);
            }
        }
    }

    /// `/health` is a quorum read over v2, which would crash a member on 3.6, even one that has not answered or is no
    /// endpoint. So it is only for a server that cannot be asked over gRPC, such as etcd 2.3 or one behind an HTTP proxy.
    async fn server_with_v2_proves_quorum(&self, target: &Target, id: ClusterId) -> bool {
        let connecting = pin!(self.connect_to_member(target));
        let First::Left(channel) = first(connecting, pin!(self.give_up_grpc(target))).await else {
            // The others have had their time meanwhile.
            return self.proves_quorum_by_health(target, id).await;
        };
        if let Some(channel) = channel
            && let Some(has_quorum) = self.caller.cluster.probe.has_quorum(channel).await
        {
            return has_quorum;
        }
        self.wait_for_releases().await;
        self.proves_quorum_by_health(target, id).await
    }

    /// Waits until gRPC reaches the member, and returns None if the connection fails. It asks for the id, which needs no quorum.
    async fn connect_to_member(&self, target: &Target) -> Option<Arc<Channel>> {
        self.tally.lock().silent_over_grpc.push(target.origin.clone());
        let channel = self.sender().connect_grpc(target, Sharing::OneTask).await.ok()?;
        while self.caller.cluster.probe.send_grpc(channel.clone()).await.ok()? == Reported::NotYet {
            clock::sleep(MIN_RETRY_TIME).await;
        }
        self.tally.lock().silent_over_grpc.retain(|endpoint| *endpoint != target.origin);
        Some(channel)
    }

    /// A member may pause once, but a proxy that holds gRPC does so each time. So this completes only in a second vote.
    async fn give_up_grpc(&self, target: &Target) {
        if !self.caller.cluster.identity.was_silent_over_grpc(&target.origin) {
            return std::future::pending().await;
        }
        for _ in 0..TICKS_FOR_GRPC {
            clock::sleep(TICK).await;
        }
    }

    /// The others must have had time to answer. One that is too new for v2 proves the quorum itself, over gRPC.
    async fn proves_quorum_by_health(&self, target: &Target, id: ClusterId) -> bool {
        let was_mixed = self.caller.cluster.identity.mixed_cluster_of(&target.origin) == Some(id);
        let is_mixed = was_mixed || self.tally.lock().mixed_cluster(id).is_some();
        !is_mixed && self.sender().is_healthy_over_http(target).await
    }

    async fn wait_for_releases(&self) {
        for ticks_waited in 0..TICKS_FOR_RELEASE {
            let all_heard = pin!(self.all_heard.notified());
            if self.tally.lock().silent == 0 {
                return;
            }
            if ticks_waited >= TICKS_AFTER_DECISION && self.tally.lock().open_releases == 0 {
                return;
            }
            first(all_heard, pin!(clock::sleep(TICK))).await;
        }
    }

    /// Returns None without an answer.
    async fn ask_for_id(&self, target: &Target) -> Option<Answer> {
        if self.asking == Asking::OverGrpc {
            return self.ask_over_grpc(target).await;
        }
        let result = self.sender().ask_for_cluster_id(target, &Budget::default()).await;
        // The client may yet turn to v3, and the vote must hold then too.
        let may_use_v3 = self.caller.cluster.protocol.get() != Protocol::V2;
        let response = match result {
            Ok(response) => response,
            Err(error) if may_use_v3 && may_lack_v2(&error) => return self.ask_over_grpc(target).await,
            Err(_) => return None,
        };
        if suggests_no_v2(&response) {
            self.tally.lock().refusing_v2.push(target.origin.clone());
            self.tally.lock().open_releases += 1;
            let answer = self.ask_server_without_v2(target, may_use_v3).await;
            self.tally.lock().open_releases -= 1;
            return answer;
        }
        let id = ClusterId::from_headers(&response.headers);
        // A proxy answers like this while its member is down.
        if id.is_none() && response.http_status >= 500 {
            return None;
        }
        Some(Answer { id, channel: None, is_too_new_for_v2: false })
    }

    /// Also asks for its release. A client that keeps to v2 needs the id only of a server that v2 would harm.
    async fn ask_server_without_v2(&self, target: &Target, may_use_v3: bool) -> Option<Answer> {
        let asking_for_release = self.caller.cluster.probe.fetch_public_release(self.sender(), target);
        let is_too_new = async { asking_for_release.await >= Some(FIRST_WITHOUT_V2) };
        if may_use_v3 {
            let (answer, is_too_new_for_v2) = join(self.ask_over_grpc(target), is_too_new).await;
            return Some(Answer { is_too_new_for_v2, ..answer? });
        }
        if !is_too_new.await {
            return Some(Answer { id: None, channel: None, is_too_new_for_v2: false });
        }
        Some(Answer { is_too_new_for_v2: true, ..self.ask_over_grpc(target).await? })
    }

    async fn ask_over_grpc(&self, target: &Target) -> Option<Answer> {
        let channel = self.sender().connect_grpc(target, Sharing::OneTask).await.ok()?;
        self.tally.lock().busy += 1;
        let reported = self.caller.cluster.probe.send_grpc(channel.clone()).await;
        self.tally.lock().busy -= 1;
        match reported {
            Ok(Reported::NotYet) | Err(_) => None,
            Ok(reported) => Some(Answer { id: reported.id(), channel: Some(channel), is_too_new_for_v2: false }),
        }
    }
}
