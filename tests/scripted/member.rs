//! A scripted member of a cluster, which speaks either protocol: what the client does when a member fails is promised for both,
//! and tested for both from one source.

pub(crate) mod tls;
pub(crate) mod v2;
pub(crate) mod v3;

use std::net::SocketAddr;
use std::time::Duration;

use etcd_client::{Client, Config};
use etcd_test_clients::{config, config_over_v2};
use etcd_test_support::{Cut, Gate, Place, ScriptedGrpc, ScriptedServer, wait_until};

/// How client and member speak to each other. Tests get it from `on_both_protocols`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Protocol {
    V2,
    V3,
}

/// What a member is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Asked {
    Read,
    /// One on which the quorum has to agree.
    QuorumRead,
    Write,
    /// What happens from this index on; 0 is from now on.
    Watch(u64),
    /// Whether it is alive, or follows its cluster: the library itself wants to know.
    Check,
    /// A request for the cluster's members or its leader.
    Members,
}

/// What it does then.
#[derive(Clone, Debug)]
pub(crate) enum Does {
    /// As etcd does. A watch is brought one event.
    Answers,
    /// A watch is told that the store is at this index, and brought the events that happen then.
    Brings(u64, Vec<u64>),
    /// The same, and the connection is reset after them.
    BringsAndResets(u64, Vec<u64>),
    /// The same, and more events when the gate is open.
    BringsLater(u64, Vec<u64>, Gate, Vec<u64>),
    /// Says of a watch that the history begins later.
    HasForgotten,
    /// Tells the client URLs of each member, and which of them leads.
    Lists(Vec<Vec<String>>, usize),
    /// Answers that the user has not the rights.
    Refuses,
    /// Says that it has no leader.
    HasNoLeader,
    /// Says that the cluster has not decided in time.
    IsUndecided,
    /// Something in front of it answers in its place: HTTP 502.
    IsBehindABrokenGateway,
    /// Fails, and gives its reasons in two lines.
    FailsInTwoLines,
    /// Answers with a success that is none of etcd's.
    MakesNoSense,
    IsSilent,
    HangsUp,
    Resets,
    /// Sends its answer up to there, and closes the connection.
    HangsUpAt(Place),
    /// Sends its answer up to there, and resets the connection.
    ResetsAt(Place),
    /// Sends its answer up to there, and nothing more.
    StallsAt(Place),
    /// Sends its answer up to there, and the rest when the gate is open.
    WaitsAt(Place, Gate),
    /// Answers a get with a value of `LARGE` bytes, in pieces of that size and with a pause after each.
    Drips(usize, Duration),
}

/// The URL that a member advertises by default. Nothing listens there.
const NOWHERE: &str = "http://127.0.0.1:1";

pub(crate) const LARGE: usize = 2 << 20;

impl Protocol {
    /// A member that does the same with every call.
    pub(crate) fn member(self, does: Does) -> Member {
        self.member_by(move |_| does.clone())
    }

    /// One that does the first with the first call and so on, and the last with all that follow. It is always alive.
    pub(crate) fn member_in_turn(self, does: impl IntoIterator<Item = Does>) -> Member {
        let mut does: Vec<_> = does.into_iter().collect();
        self.member_by(move |asked| match asked {
            Asked::Check => Does::Answers,
            _ if does.len() > 1 => does.remove(0),
            _ => does[0].clone(),
        })
    }

    /// One that does what the function says. What a call only asks on its way is always answered, and is no call of its own.
    pub(crate) fn member_by(self, does: impl FnMut(Asked) -> Does + Send + 'static) -> Member {
        match self {
            Protocol::V2 => Member::V2(ScriptedServer::by(v2::script(does))),
            Protocol::V3 => Member::V3(ScriptedGrpc::by(v3::script(does))),
        }
    }

    /// One that breaks the connection within a request where the first function says so, by the number of those that have come.
    pub(crate) fn member_that_breaks(
        self,
        cut: impl Fn(usize) -> Option<Cut> + Send + Sync + 'static,
        does: impl FnMut(Asked) -> Does + Send + 'static,
    ) -> Member {
        match self {
            Protocol::V2 => Member::V2(ScriptedServer::cutting(cut, v2::script(does))),
            Protocol::V3 => Member::V3(ScriptedGrpc::cutting(cut, v3::script(does))),
        }
    }

    /// What a server must say on a new connection before it gets a request.
    pub(crate) fn greeting(self) -> &'static [u8] {
        const EMPTY_SETTINGS: &[u8] = &[0, 0, 0, 4, 0, 0, 0, 0, 0];
        if self == Protocol::V3 { EMPTY_SETTINGS } else { b"" }
    }

    /// The configuration of a client that speaks it.
    pub(crate) fn config(self, endpoints: &[String]) -> Config {
        match self {
            Protocol::V2 => config_over_v2(endpoints),
            Protocol::V3 => config(endpoints).protocol(etcd_client::Protocol::V3),
        }
    }

    /// A client that asks them in this order.
    pub(crate) fn client(self, endpoints: &[String]) -> Client {
        self.client_with(endpoints, |config| config)
    }

    /// The same with other settings.
    pub(crate) fn client_with(self, endpoints: &[String], configure: impl Fn(Config) -> Config) -> Client {
        loop {
            let client = Client::new(configure(self.config(endpoints))).expect("a client");
            if client.endpoints().expect("the endpoints") == endpoints {
                return client;
            }
        }
    }

    /// A client of these members, in this order.
    pub(crate) fn client_of<const COUNT: usize>(self, members: [&Member; COUNT]) -> Client {
        self.client(&members.map(Member::endpoint))
    }
}

#[derive(Debug)]
pub(crate) enum Member {
    V2(ScriptedServer),
    V3(ScriptedGrpc),
}

impl Member {
    pub(crate) fn endpoint(&self) -> String {
        match self {
            Member::V2(server) => server.endpoint(),
            Member::V3(server) => server.endpoint(),
        }
    }

    fn address(&self) -> SocketAddr {
        match self {
            Member::V2(server) => server.address(),
            Member::V3(server) => server.address(),
        }
    }

    /// All that it was asked so far, in that order.
    pub(crate) fn asked(&self) -> Vec<Asked> {
        match self {
            Member::V2(server) => server.requests().iter().map(v2::asked).collect(),
            Member::V3(server) => server.calls().iter().filter_map(v3::asked).collect(),
        }
    }

    fn count(&self, what: Asked) -> usize {
        self.asked().into_iter().filter(|asked| *asked == what).count()
    }

    pub(crate) fn reads(&self) -> usize {
        self.count(Asked::Read) + self.count(Asked::QuorumRead)
    }

    pub(crate) fn writes(&self) -> usize {
        self.count(Asked::Write)
    }

    /// Reads and writes.
    pub(crate) fn calls(&self) -> usize {
        self.reads() + self.writes()
    }

    /// From which indexes it was asked for what happens.
    pub(crate) fn watched_from(&self) -> Vec<u64> {
        let from = |asked| if let Asked::Watch(index) = asked { Some(index) } else { None };
        self.asked().into_iter().filter_map(from).collect()
    }

    /// How many bytes the last request and its answer have.
    pub(crate) fn last_lengths(&self) -> (usize, usize) {
        match self {
            Member::V2(server) => {
                let request = server.requests().pop().expect("a request");
                (request.raw.len(), v2::answer(&request).length())
            }
            Member::V3(server) => {
                let call = server.calls().pop().expect("a call");
                (call.length, v3::answer(&call).frames(call.stream).concat().len())
            }
        }
    }

    /// How often the library has asked whether it is alive.
    pub(crate) fn checks(&self) -> usize {
        let Member::V3(server) = self else { return self.count(Asked::Check) };
        server
            .calls()
            .iter()
            .filter(|call| v3::asked(call) == Some(Asked::Check) && !v3::asks_for_cluster_id(call))
            .count()
    }

    /// How often it was asked for the members.
    pub(crate) fn lists(&self) -> usize {
        self.count(Asked::Members)
    }

    pub(crate) fn wait_for_calls(&self, count: usize) {
        wait_until(&format!("{count} calls"), || self.calls() >= count);
    }

    pub(crate) fn connections(&self) -> usize {
        match self {
            Member::V2(server) => server.connections(),
            Member::V3(server) => server.connections(),
        }
    }

    /// Blocks until so many connections have ended, by either side.
    pub(crate) fn wait_for_ended(&self, count: usize) {
        match self {
            Member::V2(server) => server.wait_for_ended(count),
            Member::V3(server) => server.wait_for_ended(count),
        }
    }

    /// Blocks until the client has given up so many calls: by closing their connections, or by resetting their streams.
    pub(crate) fn wait_for_abandoned(&self, count: usize) {
        match self {
            Member::V2(server) => server.wait_for_ended(count),
            Member::V3(server) => server.wait_for_abandoned(count),
        }
    }

    /// Closes each connection that waits for a call, and returns how many there were.
    pub(crate) fn close_idle_connections(&self) -> usize {
        match self {
            Member::V2(server) => server.close_idle_connections(),
            Member::V3(server) => server.close_idle_connections(),
        }
    }
}
