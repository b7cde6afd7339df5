//! What stands between the clients and the members.

mod balancer;
mod proxy;

use std::cell::Cell;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::machine;
use crate::network::{self, Host, Socket};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Front {
    /// Each member is an endpoint.
    Nothing,
    /// One name with the addresses of all members, always in the same order.
    Name,
    /// Each connection goes to the next member.
    Balancer,
    /// Each request goes to the next member. If that connection breaks before the answer, it gets 502, as from nginx.
    Proxy,
    /// Like `Proxy`, but such a request gets REFUSED_STREAM, as from HAProxy.
    RefusingProxy,
}

impl Front {
    pub const ALL: [Front; 5] = [Front::Nothing, Front::Name, Front::Balancer, Front::Proxy, Front::RefusingProxy];

    pub fn is_proxy(self) -> bool {
        matches!(self, Front::Proxy | Front::RefusingProxy)
    }

    /// Returns the endpoints of the clients.
    pub(crate) fn start(self, members: usize) -> Vec<String> {
        let (hosts, backends) = ((0..members).map(Host::Member), Backends { members, next: Cell::new(0) });
        match self {
            Front::Nothing => return hosts.map(Host::url).collect(),
            Front::Name => return vec![network::add_name("etcd.test", hosts.collect())],
            Front::Balancer => balancer::start(backends),
            Front::Proxy | Front::RefusingProxy => proxy::start(backends, self == Front::RefusingProxy),
        }
        vec![Host::Front.url()]
    }
}

/// There are no health checks: a member is passed over only if it takes no connection.
struct Backends {
    members: usize,
    next: Cell<usize>,
}

impl Backends {
    /// All members, beginning with the one whose turn it is.
    fn in_turn(&self) -> impl Iterator<Item = usize> + use<> {
        let (first, members) = (self.next.replace(self.next.get() + 1), self.members);
        (first..first + members).map(move |number| number % members)
    }
}

async fn connect(member: usize) -> Option<Socket> {
    machine::timeout(CONNECT_TIMEOUT, network::connect(Host::Front, Host::Member(member))).await?.ok()
}
