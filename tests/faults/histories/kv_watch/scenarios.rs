//! The faults that watchers meet.

use std::thread;
use std::time::Duration;

use etcd_test_support::{EtcdCluster, Skipped};

use super::run::Run;
use crate::faults::Faulty;
use crate::schedule::{ALL, Fault, Kind, UNTIL_A_SNAPSHOT, Victim};

/// Long enough for the client to give up a silent stream and to try other members.
const OUTAGE: Duration = Duration::from_secs(7);
const LAG: Duration = Duration::from_millis(300);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scenario {
    /// The fault is at the watched member, which is a follower.
    Follower(Kind),
    /// The fault is at the watched member, which leads.
    Leader(Kind),
    Majority(Kind),
    /// The leader is killed, and a follower is watched.
    Election,
    NatForgets,
    BalancerForgets,
    FrozenBehindBalancer,
    /// Connections are cut again and again, and every other one leads to a member that is behind the readers.
    LaggingMember,
    /// For a time the readers reach only a member that was cut off from its peers earlier.
    StaleMember,
    /// The history is compacted while the readers reach no member.
    CompactionWhileAway,
    /// Compactions race with reconnections.
    Compactions,
}

use Scenario::*;

impl Scenario {
    pub(super) fn all() -> Vec<Scenario> {
        let mut all = vec![Election, NatForgets, BalancerForgets, FrozenBehindBalancer];
        all.extend([LaggingMember, StaleMember, CompactionWhileAway, Compactions]);
        for kind in [ALL, &[Kind::Throttle, Kind::CutLink, Kind::Grow]].concat() {
            all.extend([Follower(kind), Leader(kind)]);
            all.extend(kind.stops_a_majority().then_some(Majority(kind)));
        }
        all
    }

    pub(super) fn watched(self, cluster: &EtcdCluster) -> usize {
        match self {
            Leader(_) | Majority(_) | LaggingMember | StaleMember => cluster.leader(),
            _ => cluster.followers()[0],
        }
    }

    /// Whether the readers know only the balancer's address.
    pub(super) fn has_balancer(self) -> bool {
        !matches!(self, Follower(_) | Leader(_) | Majority(_) | Election | NatForgets)
    }

    /// Returns when the fault has ended.
    pub(super) fn strike(self, run: &Run<'_>) -> Result<(), Skipped> {
        let Run { laboratory, balancer, writers, watched, .. } = *run;
        let move_to = |number| {
            balancer.route_to(laboratory.member(number).endpoint());
            balancer.cut();
        };
        match self {
            Follower(kind) | Leader(kind) => {
                let _fault = laboratory.inject(Fault { kind, victim: Victim::Member(watched) })?;
                if kind == Kind::FullDisk {
                    writers.wait(UNTIL_A_SNAPSHOT);
                }
                run.recover();
            }
            Majority(kind) => {
                let _fault = laboratory.inject(Fault { kind, victim: Victim::Majority })?;
                thread::sleep(OUTAGE);
            }
            Election => {
                let _fault = laboratory.kill(laboratory.cluster().leader());
                run.recover();
            }
            NatForgets => {
                let _fault = laboratory.forget_connections()?;
                run.recover();
            }
            BalancerForgets => {
                balancer.forget_connections();
                run.recover();
            }
            FrozenBehindBalancer => {
                balancer.route_to(laboratory.member(run.other(1)).endpoint());
                let _fault = laboratory.freeze(watched);
                run.recover();
            }
            LaggingMember => {
                let _fault = laboratory.slow_disk(run.other(1), LAG)?;
                for number in [watched, run.other(1)].repeat(3) {
                    move_to(number);
                    run.recover();
                }
            }
            StaleMember => {
                let _fault = laboratory.cut_off_from_peers(run.other(1))?;
                writers.wait(5);
                move_to(run.other(1));
                thread::sleep(OUTAGE);
            }
            CompactionWhileAway => {
                balancer.block();
                writers.wait(20);
                writers.compact();
                move_to(0);
            }
            Compactions => {
                for round in 0..12 {
                    move_to(run.other(round));
                    writers.compact();
                    writers.wait(1 + 5 * round);
                }
            }
        }
        Ok(())
    }
}
