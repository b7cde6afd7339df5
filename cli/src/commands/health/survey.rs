//! What `health` finds out about a cluster, within one timeout.

use std::thread;
use std::time::Duration;

use etcd_client::admin::{Alarm, MemberStatus};
use etcd_client::keys::SetOptions;
use etcd_client::{ApiCode, Client, Context, Error, Pending, Protocol};

use super::probe::{self, HEALTH_KEY, Plan, Probe};
use super::releases::{Releases, V2Risk};
use crate::connection::Connection;

/// The gRPC statuses with which etcd refuses a write during its two alarms. The keys API has no codes for them.
const RESOURCE_EXHAUSTED: u32 = 8;
const DATA_LOSS: u32 = 15;

/// Whether the cluster accepts writes, whatever health its members report.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Writes {
    Work,
    Fail,
    Denied,
    NoSpace,
    Corrupt,
    /// None was tried, because a member is on etcd 3.6.
    Unsafe,
}

pub struct Survey {
    /// Why the members are unknown.
    pub list_error: Option<Error>,
    /// One for each member, or without the list for each endpoint.
    pub probes: Vec<Probe>,
    pub writes: Writes,
    /// Whether a status was refused although the user has logged in.
    pub is_status_denied: bool,
    /// None if they are unknown.
    pub alarms: Option<Vec<Alarm>>,
    pub leader_id: Option<u64>,
}

/// The requests for what only the screen shows. They run beside the probes.
#[derive(Default)]
struct Details {
    /// From the endpoints that the user has named, which may get the login.
    of_endpoints: Vec<Pending<MemberStatus>>,
    /// From the URLs of the probe with that position.
    of_probes: Vec<(usize, Pending<MemberStatus>)>,
    alarms: Option<Pending<Vec<Alarm>>>,
}

impl Survey {
    /// Without `wants_details`, the alarms and statuses may be left out.
    pub fn take(connection: &Connection, wants_details: bool) -> Result<Survey, Error> {
        let client = &connection.client;
        let config = &connection.settings.config;
        let timeout = client.request_timeout();
        // Listing the members ends at half of the timeout, and asking for the leader, which lists them too, at three
        // quarters. That leaves time for the checks if both hang.
        let limit = &limit_of(timeout);
        let leader_limit = &limit_of(timeout.map(|timeout| timeout * 3 / 4));
        let endpoints = client.endpoints()?;
        let listed = client.members().list().context(&limit_of(timeout.map(|timeout| timeout / 2))).wait();
        let mut survey = Survey {
            list_error: listed.as_ref().err().cloned(),
            probes: match listed {
                Ok(members) => members.into_iter().map(Probe::of_member).collect(),
                Err(_) => endpoints.iter().map(|url| Probe::of_endpoint(url)).collect(),
            },
            writes: Writes::Fail,
            is_status_denied: false,
            alarms: None,
            leader_id: None,
        };
        let member_ids = survey.probes.iter().filter_map(|probe| probe.id).collect();
        let plan = Plan { client, config, limit, leader_limit, member_ids };
        let details = survey.start_details(&endpoints, &plan, wants_details);
        survey.check(&plan);
        if wants_details || survey.probes.iter().any(|probe| probe.wants_login) {
            survey.take_details(details);
        }
        // A member that was cut off may still name the leader of an earlier term.
        let term = |probe: &&Probe| probe.status.as_ref().map_or(0, |status| status.raft_term);
        let witness = survey.probes.iter().filter(|probe| probe.leader_id().is_some()).max_by_key(term);
        survey.leader_id = witness.and_then(Probe::leader_id);
        Ok(survey)
    }

    fn start_details(&self, endpoints: &[String], plan: &Plan<'_>, wants_all: bool) -> Details {
        let client = plan.client;
        let start_status =
            |client: &Client, url: Option<&str>| client.maintenance().status(url).context(plan.limit).start();
        let mut details = Details::default();
        // Over v3 with passwords, only these requests tell the leader. Without the list, the login has probably failed.
        if self.has_list() && (wants_all || client.protocol() == Protocol::V3) {
            details.of_endpoints = endpoints.iter().map(|url| start_status(client, Some(url))).collect();
        }
        if wants_all {
            for (position, probe) in self.probes.iter().enumerate() {
                if let Some(member) = probe::connect(plan.config, &probe.urls) {
                    details.of_probes.push((position, start_status(&member, None)));
                }
            }
        }
        if wants_all && self.has_list() {
            details.alarms = Some(client.maintenance().alarms().context(plan.limit).start());
        }
        details
    }

    fn check(&mut self, plan: &Plan<'_>) {
        let has_list = self.has_list();
        // The list has taken half of the timeout at most, so this wait also ends by three quarters.
        let releases = Releases::new(self.probes.len(), plan.client.request_timeout().map(|timeout| timeout / 4));
        thread::scope(|scope| {
            for probe in &mut self.probes {
                scope.spawn(|| probe.run(plan, &releases));
            }
            if has_list {
                self.writes = try_write(plan, &releases);
            }
        });
    }

    fn take_details(&mut self, details: Details) {
        for pending in details.of_endpoints {
            match pending.wait() {
                Ok(status) => self.add_status(None, status),
                Err(error) => self.is_status_denied |= error.api_code() == Some(ApiCode::PERMISSION_DENIED),
            }
        }
        for (position, pending) in details.of_probes {
            if let Ok(status) = pending.wait() {
                self.add_status(Some(position), status);
            }
        }
        self.alarms = details.alarms.and_then(|pending| pending.wait().ok());
    }

    /// Goes by the id where there is one, because any member may answer behind a load balancer.
    fn add_status(&mut self, asked: Option<usize>, status: MemberStatus) {
        let by_id = self.probes.iter().position(|probe| probe.id == Some(status.member_id));
        let position = if self.has_list() { by_id } else { asked };
        if let Some(probe) = position.and_then(|position| self.probes.get_mut(position)) {
            probe.is_learner |= status.is_learner;
            probe.status.get_or_insert(status);
        }
    }

    pub fn has_list(&self) -> bool {
        self.list_error.is_none()
    }

    pub fn reachable(&self) -> usize {
        self.probes.iter().filter(|probe| probe.is_reachable()).count()
    }

    pub fn healthy(&self) -> usize {
        self.probes.iter().filter(|probe| probe.is_healthy).count()
    }

    /// As in "2 of 3 members are healthy".
    pub fn tally(&self) -> String {
        let what = if self.has_list() { "members" } else { "endpoints" };
        format!("{} of {} {what} are healthy", self.healthy(), self.probes.len())
    }

    pub fn name_of(&self, id: u64) -> Option<&str> {
        self.probes.iter().find(|probe| probe.id == Some(id)).map(|probe| probe.name.as_str())
    }

    /// The name of the leader that the member follows.
    pub fn leader_of<'a>(&'a self, probe: &'a Probe) -> Option<&'a str> {
        match &probe.leader {
            Some(leader) => Some(&leader.name),
            None if !probe.is_reachable() => None,
            // A member is healthy only while it follows the cluster's leader.
            None if probe.is_healthy => self.name_of(self.leader_id?),
            None => self.name_of(probe.leader_id()?),
        }
    }

    /// How many committed Raft entries the member has not applied, or 0 without its status.
    pub fn lag_of(&self, probe: &Probe) -> u64 {
        let Some(status) = &probe.status else { return 0 };
        // Before 3.4, etcd reports only one index.
        let applied = if status.raft_applied_index == 0 { status.raft_index } else { status.raft_applied_index };
        let committed =
            self.probes.iter().filter_map(|probe| probe.status.as_ref()).map(|status| status.raft_index).max();
        committed.unwrap_or(0).saturating_sub(applied)
    }
}

fn limit_of(timeout: Option<Duration>) -> Context {
    timeout.map_or_else(Context::new, Context::with_timeout)
}

fn try_write(plan: &Plan<'_>, releases: &Releases) -> Writes {
    if plan.client.protocol() == Protocol::V3 {
        return try_write_with(plan.client, plan.limit);
    }
    match releases.risk() {
        V2Risk::None => try_write_with(plan.client, plan.limit),
        V2Risk::Possible => match Client::new(plan.config.clone().protocol(Protocol::V3)) {
            Ok(client) => try_write_with(&client, plan.limit),
            Err(_) => Writes::Fail,
        },
        V2Risk::Certain => Writes::Unsafe,
    }
}

fn try_write_with(client: &Client, limit: &Context) -> Writes {
    // No key has the modified index 1, so this write needs consensus but changes nothing.
    let never = SetOptions::new().prev_index(1);
    let Err(error) = client.keys().set_with(HEALTH_KEY, "", &never).context(limit).wait() else {
        return Writes::Work;
    };
    let has_status = |code| error.list().chain([error.clone()]).any(|error| error.grpc_code() == Some(code));
    match error.api_code() {
        Some(ApiCode::KEY_NOT_FOUND | ApiCode::COMPARE_FAILED) => Writes::Work,
        Some(ApiCode::UNAUTHORIZED) => Writes::Denied,
        _ if has_status(RESOURCE_EXHAUSTED) => Writes::NoSpace,
        _ if has_status(DATA_LOSS) => Writes::Corrupt,
        _ => Writes::Fail,
    }
}
