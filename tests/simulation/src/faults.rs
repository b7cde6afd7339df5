//! Brings about the faults of a schedule, and heals them.

use std::future::pending;
use std::rc::Rc;
use std::time::Duration;

use etcd_client::Client;

use crate::etcd::{Cause, Cluster, Command, Etcd, KeyRange, PASSWORD, USER, UserCommand};
use crate::load::{SERVICES, Shared};
use crate::machine::{self, Process};
use crate::network::{self, Condition, Host};
use crate::properties::holders;
use crate::schedule::{Fault, Kind, Who};
use crate::trace::{self, Level};

/// How long a member takes to stop, and to start.
const MOMENT: Duration = Duration::from_millis(100);

struct Injection<'a> {
    shared: &'a Shared,
    etcd: &'a Rc<Etcd>,
    /// By the number of the client.
    clients: &'a [Process],
    handles: &'a [Client],
    ends_at: Option<Duration>,
}

/// Returns when the fault has healed.
pub async fn inject(shared: &Shared, clients: &[Process], handles: &[Client], fault: Fault) {
    let Fault { at_ms, for_ms, kind } = fault;
    machine::sleep_until(Duration::from_millis(at_ms)).await;
    trace::write(Level::Event, format_args!("FAULT {kind:?}"));
    shared.trouble.begin(&fault);
    let ends_at = for_ms.map(|for_ms| Duration::from_millis(at_ms + for_ms));
    Injection { shared, etcd: &shared.world.etcd, clients, handles, ends_at }.run(kind).await;
    if for_ms != Some(0) {
        trace::write(Level::Event, format_args!("healed: {kind:?}"));
    }
    shared.trouble.end(&fault);
}

impl Injection<'_> {
    async fn run(&self, kind: Kind) {
        let etcd = self.etcd;
        match kind {
            Kind::Kill(who) => self.kill(self.member(who)).await,
            Kind::Shutdown(who) => {
                let member = self.member(who);
                etcd.drain(member);
                machine::sleep(MOMENT).await;
                self.kill(member).await;
            }
            Kind::Freeze(who) => self.stop(etcd.process(self.member(who))).await,
            Kind::Isolate(who) => self.impose(self.isolation(self.member(who))).await,
            Kind::Partition { member, client } => {
                self.impose(vec![Condition::Partition(vec![Host::Member(self.member(member)), Host::Client(client)])])
                    .await;
            }
            Kind::OneWay { from, to } if from == to => self.end().await,
            Kind::OneWay { from, to } => self.impose(vec![Condition::OneWay { from, to }]).await,
            Kind::LeaderWakesCutOff { frozen_ms, client } => self.wake_cut_off(frozen_ms, Host::Client(client)).await,
            Kind::Lag { member, ms } => {
                let (member, added) = (self.member(member), Duration::from_millis(ms));
                etcd.change_lag(member, |lag| lag + added);
                self.end().await;
                etcd.change_lag(member, |lag| lag - added);
            }
            Kind::Overload(who) => {
                let member = self.member(who);
                etcd.overload(member, true);
                self.end().await;
                etcd.overload(member, false);
            }
            Kind::BusyHistory => {
                etcd.load_history(true);
                self.end().await;
                etcd.load_history(false);
            }
            Kind::Compact { keeps_revisions } => {
                etcd.commit(|cluster| Command::Compact((cluster.state.store.revision - keeps_revisions).max(1))).await;
            }
            Kind::Restore { age_ms, writes } => {
                let copied_at = machine::now().saturating_sub(Duration::from_millis(age_ms));
                self.replace(|| etcd.restore(copied_at, other_writes(writes))).await;
            }
            Kind::Rebuild { keeps_id, writes } => self.replace(|| etcd.rebuild(keeps_id, other_writes(writes))).await,
            Kind::Stray(who) => self.stray(self.member(who)).await,
            Kind::NewPassword => {
                self.set_password("another-secret").await;
                self.end().await;
                self.set_password(PASSWORD).await;
            }
            Kind::ExpireTokens => etcd.expire_tokens(),
            Kind::RevokeLease => etcd.commit(|cluster| self.revocation(cluster)).await,
            Kind::DeleteKey => etcd.commit(|cluster| self.deletion(cluster)).await,
            Kind::Latency { client, round_trip_ms } => {
                let each_way = Duration::from_millis(round_trip_ms) / 2;
                self.impose(vec![Condition::Delay { host: Host::Client(client), each_way }]).await;
            }
            Kind::SlowLink { client, bytes_per_second } => {
                self.impose(vec![Condition::Rate { host: Host::Client(client), bytes_per_second }]).await;
            }
            Kind::SharedLink { client, bytes_per_second } => {
                let (host, free_at) = (Host::Client(client), Default::default());
                self.impose(vec![Condition::SharedRate { host, bytes_per_second, free_at }]).await;
            }
            Kind::SlowDisk { ms } => {
                etcd.change_flush_time(|time| time + Duration::from_millis(ms));
                self.end().await;
                etcd.change_flush_time(|time| time - Duration::from_millis(ms));
            }
            Kind::NameServer => self.impose(vec![Condition::NoNameServer]).await,
            Kind::SetEndpoints { client, member } => {
                let member = self.member(member);
                self.shared.only_members.borrow_mut().insert(client, member);
                self.shared.availability.sample(self.shared);
                self.set_endpoints(client, &[Host::Member(member).url()]);
                self.end().await;
                self.shared.only_members.borrow_mut().remove(&client);
                self.set_endpoints(client, &self.shared.world.endpoints);
            }
            Kind::Cuts { host, direction, every_bytes } => {
                self.impose(vec![Condition::Cuts { host, direction, every_bytes, passed: 0 }]).await;
            }
            Kind::Unplug(client) => self.impose(vec![Condition::Partition(vec![Host::Client(client)])]).await,
            Kind::Reset(host) => network::reset_connections(host),
            Kind::Silence { client, direction } => network::silence_connections(Host::Client(client), direction),
            Kind::Pause(client) => self.stop(self.clients[client]).await,
            Kind::Suspend(client) => {
                self.clients[client].suspend();
                self.end().await;
                self.clients[client].wake_up();
            }
            Kind::Lull => {
                self.shared.lulls.update(|lulls| lulls + 1);
                self.end().await;
                self.shared.lulls.update(|lulls| lulls - 1);
                self.shared.lull_ended.notify();
            }
        }
    }

    async fn end(&self) {
        match self.ends_at {
            Some(at) => machine::sleep_until(at).await,
            None => pending().await,
        }
    }

    fn member(&self, who: Who) -> usize {
        match who {
            Who::Leader => self.etcd.leader(),
            Who::Member(member) => member % self.etcd.member_count(),
        }
    }

    fn set_endpoints(&self, client: usize, endpoints: &[String]) {
        self.clients[client].enter(|| self.handles[client].set_endpoints(endpoints)).expect("valid endpoints");
    }

    async fn kill(&self, member: usize) {
        self.etcd.kill(member);
        self.end().await;
        self.etcd.start_again(member);
    }

    async fn stop(&self, process: Process) {
        process.stop();
        self.end().await;
        process.resume();
    }

    async fn impose(&self, conditions: Vec<Condition>) {
        let imposed: Vec<_> = conditions.into_iter().map(Condition::impose).collect();
        self.end().await;
        imposed.into_iter().for_each(|imposed| imposed.lift());
    }

    /// Cuts a host off from all members but one.
    fn cut_from_others(&self, host: Host, member: usize) -> Vec<Condition> {
        let others = (0..self.etcd.member_count()).filter(|other| *other != member).map(Host::Member);
        others
            .flat_map(|other| {
                [Condition::OneWay { from: host, to: other }, Condition::OneWay { from: other, to: host }]
            })
            .collect()
    }

    fn isolation(&self, member: usize) -> Vec<Condition> {
        self.cut_from_others(Host::Member(member), member)
    }

    async fn wake_cut_off(&self, frozen_ms: u64, client: Host) {
        let leader = self.etcd.leader();
        let (process, wakes_at) = (self.etcd.process(leader), machine::now() + Duration::from_millis(frozen_ms));
        let frozen = Injection { ends_at: self.ends_at.min(Some(wakes_at)), ..*self };
        let conditions = [self.isolation(leader), self.cut_from_others(client, leader)].concat();
        futures_lite::future::zip(frozen.stop(process), self.impose(conditions)).await;
    }

    async fn replace(&self, change_data: impl FnOnce()) {
        let members = 0..self.etcd.member_count();
        members.clone().for_each(|member| self.etcd.kill(member));
        change_data();
        self.end().await;
        members.for_each(|member| self.etcd.start_again(member));
        // The copy may be from a time at which the password was another one.
        if self.shared.schedule.has_fault(|kind| kind == Kind::NewPassword) {
            self.set_password(PASSWORD).await;
        }
    }

    async fn stray(&self, member: usize) {
        self.etcd.kill(member);
        self.etcd.make_stray(member);
        machine::sleep(MOMENT).await;
        self.etcd.start_again(member);
        self.end().await;
        self.etcd.kill(member);
        self.etcd.rejoin(member);
        self.etcd.start_again(member);
    }

    async fn set_password(&self, password: &str) {
        let change = UserCommand::ChangePassword { user: USER.to_owned(), password: password.to_owned() };
        self.shared.password_was_wrong_until.set(Some(Duration::MAX));
        self.etcd.commit(|_| Command::Users(change)).await;
        self.shared.password_was_wrong_until.set(Some(if password == PASSWORD {
            machine::now()
        } else {
            Duration::MAX
        }));
    }

    fn revocation(&self, cluster: &Cluster) -> Command {
        let lease = Process::WORLD.random(|random| random.choice(cluster.state.leases.keys().copied()));
        let Some(lease) = lease else { return Command::Nothing };
        self.shared.holders.take_away(lease);
        self.shared.shared_keys.take_away(cluster, lease);
        Command::Revoke(lease, Cause::Request)
    }

    fn deletion(&self, cluster: &Cluster) -> Command {
        let (store, ranges) = (&cluster.state.store, [holders::queue(), KeyRange::prefix(SERVICES)]);
        let keys: Vec<_> = ranges.iter().flat_map(|range| store.range(range, store.revision)).collect();
        let Some(victim) = Process::WORLD.random(|random| random.choice(keys)) else { return Command::Nothing };
        self.shared.holders.take_away(victim.lease);
        Command::delete(KeyRange::single(&victim.key))
    }
}

fn other_writes(count: usize) -> impl Iterator<Item = Command> {
    (0..count).map(|number| Command::put(format!("other/{}", number % 10), ""))
}
