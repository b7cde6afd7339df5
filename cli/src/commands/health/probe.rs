//! A direct check of one member.

use std::time::{Duration, Instant};

use etcd_client::admin::{Member, MemberStatus};
use etcd_client::{ApiCode, Client, Config, Context, Error, Protocol};

use super::releases::{Releases, V2Risk};
use crate::failure::message;

/// The key that the checks read and compare, and never write.
pub const HEALTH_KEY: &str = "/_etcdc_health";

/// What all probes share.
pub struct Plan<'a> {
    /// The client of the user's endpoints, which has the login.
    pub client: &'a Client,
    pub config: &'a Config,
    /// The deadline of all requests.
    pub limit: &'a Context,
    /// An earlier one for the question of who leads.
    pub leader_limit: &'a Context,
    /// The ids of the cluster's members, if it has listed them.
    pub member_ids: Vec<u64>,
}

/// A client for the URLs that members advertise, or None if they are unusable. It has no login: those URLs may not be
/// trustworthy, and the checks need none.
pub fn connect(config: &Config, urls: &[String]) -> Option<Client> {
    // A member that was added and has never started has no URL, and the client would take its default.
    if urls.is_empty() {
        return None;
    }
    Client::new(config.clone().credentials("", "").protocol(Protocol::Auto).endpoints(urls)).ok()
}

#[derive(Default)]
pub struct Probe {
    /// None for an endpoint, if the members are unknown.
    pub id: Option<u64>,
    pub name: String,
    pub urls: Vec<String>,
    pub is_learner: bool,
    /// Its release of etcd. None if it is not reachable.
    pub version: Option<String>,
    pub is_healthy: bool,
    /// Whether it names its leader only to a user.
    pub wants_login: bool,
    /// Whether another cluster answers at its address.
    pub leads_elsewhere: bool,
    /// The duration of /health on an open connection.
    latency: Duration,
    pub leader: Option<Member>,
    pub error: Option<Error>,
    pub status: Option<MemberStatus>,
}

impl Probe {
    pub fn of_member(member: Member) -> Probe {
        let Member { id, name, client_urls, is_learner, .. } = member;
        Probe { id: Some(id), name, urls: client_urls, is_learner, ..Probe::default() }
    }

    pub fn of_endpoint(url: &str) -> Probe {
        Probe { urls: vec![url.to_owned()], ..Probe::default() }
    }

    pub fn run(&mut self, plan: &Plan<'_>, releases: &Releases) {
        if self.is_proxy() {
            // It lists only itself, and tells nothing about a cluster with passwords without a login.
            self.error = self.ask(plan.client, plan, releases).err();
        } else if let Some(client) = connect(plan.config, &self.urls) {
            self.error = self.ask(&client, plan, releases).err();
        } else {
            releases.record(None);
        }
        // A proxy lists itself, without an id.
        let is_stranger = |leader: &Member| {
            !plan.member_ids.is_empty() && plan.member_ids.iter().all(|id| ![leader.id, 0].contains(id))
        };
        if self.leader.as_ref().is_some_and(is_stranger) {
            self.leads_elsewhere = true;
            self.version = None;
            self.is_healthy = false;
        }
    }

    fn ask(&mut self, client: &Client, plan: &Plan<'_>, releases: &Releases) -> Result<(), Error> {
        let version = client.version().context(plan.limit).wait();
        releases.record(Some(&version));
        self.version = Some(version?.server);
        let leader = client.members().leader().context(plan.leader_limit).wait();
        self.wants_login = leader.as_ref().is_err_and(|error| error.http_status() == Some(401));
        self.leader = leader.ok();
        // /health is a read over v2 at a member that serves it.
        let must_avoid_v2 = client.protocol() != Protocol::V3 && releases.risk() != V2Risk::None;
        let start = Instant::now();
        let health = if must_avoid_v2 {
            is_healthy_over_v3(client, plan.limit)
        } else {
            client.health(None).context(plan.limit).wait()
        };
        self.latency = start.elapsed();
        self.is_healthy = health?;
        Ok(())
    }

    pub fn is_reachable(&self) -> bool {
        self.version.is_some()
    }

    /// etcd's gRPC proxy lists itself in place of the members, without an id.
    pub fn is_proxy(&self) -> bool {
        self.id == Some(0)
    }

    pub fn latency_ms(&self) -> f64 {
        self.latency.as_micros() as f64 / 1000.0
    }

    pub fn first_url(&self) -> &str {
        self.urls.first().map_or("", String::as_str)
    }

    pub fn state(&self) -> &'static str {
        match (self.is_healthy, self.is_reachable()) {
            (true, _) => "healthy",
            (false, true) => "UNHEALTHY",
            (false, false) => "UNREACHABLE",
        }
    }

    /// The leader that it names, if it knows one and tells.
    pub fn leader_id(&self) -> Option<u64> {
        let from_status = self.status.as_ref().map(|status| status.leader_id).filter(|id| *id != 0);
        from_status.or(self.leader.as_ref().filter(|_| !self.leads_elsewhere).map(|leader| leader.id))
    }

    /// Why it is not healthy.
    pub fn problem(&self) -> Option<String> {
        let problem = match &self.error {
            _ if self.is_healthy => return None,
            _ if self.urls.is_empty() => "it was added, and has never started",
            _ if self.leads_elsewhere => "another cluster listens at the address that it advertises",
            // Most members have one URL, and the message of the whole call refers to the cluster.
            Some(error) => return Some(message(error.list().next().as_ref().unwrap_or(error))),
            None if self.is_reachable() => {
                "its /health says that it is not: it has no leader, an alarm is on, or it is a learner"
            }
            None => "the addresses that it advertises cannot be used",
        };
        Some(problem.to_owned())
    }
}

/// Checks what /health checks, but a member may tell its alarms only to a user.
fn is_healthy_over_v3(client: &Client, limit: &Context) -> Result<bool, Error> {
    // etcd waits for a quorum before it refuses a read.
    if let Err(error) = client.kv().get(HEALTH_KEY).context(limit).wait()
        && !matches!(error.api_code(), Some(ApiCode::USER_EMPTY | ApiCode::PERMISSION_DENIED))
    {
        return Err(error);
    }
    Ok(client.maintenance().alarms().context(limit).wait().unwrap_or_default().is_empty())
}
