//! The client's current list of endpoints: how it is ordered, and how the application or a sync replaces it.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::{Arc, PoisonError, RwLock};

use super::endpoint::Endpoint;
use super::selection::Endpoints;
use crate::common::error::{Error, Result};
use crate::common::random;
use crate::common::status::Status;
use crate::net::dns::targets;
use crate::net::url::Address;

/// How a client orders its endpoints.
#[derive(Debug, Clone, Copy)]
pub enum Order {
    /// Anew for each list.
    Shuffled,
    /// By a hash with this salt. An endpoint that is added or removed leaves the order of the others as it is, so only its
    /// share of the clients gets another first choice.
    Lasting(u64),
}

impl Order {
    pub fn lasting() -> Order {
        Order::Lasting(random::generator().u64(..))
    }

    /// In a lasting order, a new list does not move the pin: a better endpoint must prove itself first.
    pub fn keep_pin(self, former: &Endpoints, new: &Endpoints) {
        if let (Order::Lasting(_), Some(pinned)) = (self, former.pinned())
            && new.preferred().iter().any(|endpoint| endpoint.is_same_endpoint(pinned))
        {
            new.pin_to(|endpoint| endpoint.is_same_endpoint(pinned));
        }
    }

    fn arrange(self, mut list: Vec<Arc<Endpoint>>) -> Result<Endpoints> {
        if list.is_empty() {
            return Err(Error::new(Status::NoEndpoints, "no endpoints available: the list is empty"));
        }
        self.apply(&mut list);
        list.sort_by_cached_key(|endpoint| match &endpoint.origin().address {
            Address::Tcp { host, port } => targets::priority(host, *port),
            Address::Unix { .. } => 0,
        });
        Ok(Endpoints::in_order(list, Vec::new()))
    }

    pub fn apply(self, list: &mut [Arc<Endpoint>]) {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        match self {
            Order::Shuffled => random::generator().shuffle(list),
            Order::Lasting(salt) => list.sort_by_cached_key(|endpoint| hasher.hash_one((salt, endpoint.origin()))),
        }
    }
}

/// The current list, replaceable while calls are running.
#[derive(Debug)]
pub struct Ring {
    state: RwLock<RingState>,
    pub order: Order,
}

#[derive(Debug)]
struct RingState {
    current: Arc<Endpoints>,
    /// The endpoints that the application set last. A sync never removes them.
    configured: Arc<Vec<Arc<Endpoint>>>,
    syncs_started: u64,
    /// The number of the latest sync whose result was installed.
    sync_finished: u64,
}

/// The state of the ring when a sync started.
#[derive(Debug)]
pub struct StartedSync {
    pub configured: Arc<Vec<Arc<Endpoint>>>,
    number: u64,
}

impl StartedSync {
    pub fn is_first(&self) -> bool {
        self.number == 1
    }
}

impl Ring {
    pub fn new(list: Vec<Arc<Endpoint>>, order: Order) -> Result<Ring> {
        let configured = Arc::new(list.clone());
        let current = Arc::new(order.arrange(list)?);
        Ok(Ring { state: RwLock::new(RingState { current, configured, syncs_started: 0, sync_finished: 0 }), order })
    }

    pub fn current(&self) -> Arc<Endpoints> {
        self.state.read().unwrap_or_else(PoisonError::into_inner).current.clone()
    }

    pub fn has_one_endpoint(&self) -> bool {
        self.current().list().windows(2).all(|pair| matches!(pair, [one, other] if one.is_same_endpoint(other)))
    }

    /// Installs a new list in the client's order. On an error the old list remains.
    pub fn replace(&self, list: Vec<Arc<Endpoint>>) -> Result<()> {
        let configured = Arc::new(list.clone());
        let replacement = Arc::new(self.order.arrange(list)?);
        let mut state = self.state.write().unwrap_or_else(PoisonError::into_inner);
        self.order.keep_pin(&state.current, &replacement);
        (state.current, state.configured) = (replacement, configured);
        Ok(())
    }

    pub fn start_sync(&self) -> StartedSync {
        let mut state = self.state.write().unwrap_or_else(PoisonError::into_inner);
        state.syncs_started = state.syncs_started.saturating_add(1);
        StartedSync { configured: state.configured.clone(), number: state.syncs_started }
    }

    /// Installs the result of a sync. Returns false and changes nothing if the result is outdated: the application has
    /// replaced the endpoints since the sync started, or a later sync has finished.
    pub fn finish_sync(&self, sync: &StartedSync, endpoints: Arc<Endpoints>) -> bool {
        let mut state = self.state.write().unwrap_or_else(PoisonError::into_inner);
        if !Arc::ptr_eq(&state.configured, &sync.configured) || sync.number < state.sync_finished {
            return false;
        }
        (state.current, state.sync_finished) = (endpoints, sync.number);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::selection::tests::{named, names, round_order};
    use crate::net::url::Url;

    fn ring(count: usize) -> Ring {
        let list = (1..=count)
            .map(|port| Arc::new(Url::parse(&format!("http://h:{port}")).map(Endpoint::new).expect("valid")));
        Ring::new(list.collect(), Order::Shuffled).expect("not empty")
    }

    #[test]
    fn an_empty_list_is_refused_and_the_old_one_stays() {
        let ring = ring(2);
        assert_eq!(ring.replace(Vec::new()).expect_err("empty").status(), Status::NoEndpoints);
        assert_eq!(ring.current().list().len(), 2);
    }

    #[test]
    fn the_first_endpoint_is_uniform_over_many_clients() {
        let mut first = [0_i32; 3];
        for _ in 0..6000 {
            let endpoints = ring(3).current();
            let port: usize = round_order(&endpoints)[0].trim_start_matches("http://h:").parse().expect("port");
            first[port - 1] += 1;
        }
        // 2000 expected, standard deviation 37: 7 sigma.
        assert!(first.iter().all(|count| (count - 2000).abs() < 260), "{first:?}");
    }

    #[test]
    fn in_a_lasting_order_a_new_endpoint_gets_its_share_and_moves_no_other_client() {
        let mut first = [0_i32; 4];
        for salt in 0..8000 {
            let order = |names| {
                let mut list = named(names);
                Order::Lasting(salt).apply(&mut list);
                list.iter().map(|endpoint| endpoint.host_header().to_string()).collect::<String>()
            };
            let after = order(&["d", "c", "b", "a"]);
            assert_eq!(after.replace('d', ""), order(&["a", "b", "c"]));
            first[usize::from(after.as_bytes()[0] - b'a')] += 1;
        }
        assert!(first.iter().all(|count| (count - 2000).abs() < 260), "{first:?}");
    }

    #[test]
    fn endpoints_that_the_application_sets_beat_a_sync_that_began_before() {
        let ring = ring(2);
        let sync = ring.start_sync();
        ring.replace(named(&["mine"])).expect("set");
        assert!(!ring.finish_sync(&sync, Arc::new(Endpoints::in_order(named(&["theirs"]), Vec::new()))));
        assert_eq!(names(&ring.current()), "mine");
    }

    #[test]
    fn a_slow_sync_does_not_undo_a_later_one() {
        let ring = ring(1);
        let (slow, quick) = (ring.start_sync(), ring.start_sync());
        assert!(ring.finish_sync(&quick, Arc::new(Endpoints::in_order(named(&["new"]), Vec::new()))));
        assert!(!ring.finish_sync(&slow, Arc::new(Endpoints::in_order(named(&["old"]), Vec::new()))));
        assert_eq!(names(&ring.current()), "new");
    }
}
