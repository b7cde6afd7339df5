//! Chooses the endpoint for a request. The ring has the endpoints in shuffled order, with a pin that marks where the
//! next call starts. A `Round` goes from there through those that are healthy, and then through the others.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};

use super::endpoint::Endpoint;
use super::latency_ranking::LatencyRanking;
use super::unavailable::has_reached_no_member;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::random;
use crate::common::status::Status;
use crate::net::dns::targets;
use crate::net::url::Address;
use crate::rt::clock;

/// For this long, a round that found the cluster down stands for those of the other calls that wait for it.
const SHARED_ROUND: Duration = Duration::from_millis(200);

/// A proxy accepts connections while its members are down. But it also fails a call for one dead member, so only this
/// many failed retries in a row show that the cluster is down.
const MIN_FAILED_RETRIES: usize = 8;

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

    pub fn apply(self, list: &mut [Arc<Endpoint>]) {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        match self {
            Order::Shuffled => random::generator().shuffle(list),
            Order::Lasting(salt) => list.sort_by_cached_key(|endpoint| hasher.hash_one((salt, endpoint.origin()))),
        }
    }
}

/// A list of endpoints and its pin. A call keeps the list it started with, even if the list is replaced meanwhile.
///
/// After a sync there are two groups. Advertised endpoints are preferred; configured endpoints that the cluster does
/// not advertise follow as a last resort.
#[derive(Debug)]
pub struct Endpoints {
    /// The preferred endpoints come first.
    list: Vec<Arc<Endpoint>>,
    preferred: usize,
    pin: AtomicUsize,
    ranking: Mutex<LatencyRanking>,
    /// Of all calls, since the last response.
    failed_retries: AtomicUsize,
    /// The end of the last round that found the cluster down.
    down_at: Mutex<Option<Instant>>,
}

impl Endpoints {
    fn arranged(mut list: Vec<Arc<Endpoint>>, order: Order) -> Result<Endpoints> {
        if list.is_empty() {
            return Err(Error::new(Status::NoEndpoints, "no endpoints available: the list is empty"));
        }
        order.apply(&mut list);
        list.sort_by_cached_key(|endpoint| match &endpoint.origin().address {
            Address::Tcp { host, port } => targets::priority(host, *port),
            Address::Unix { .. } => 0,
        });
        Ok(Endpoints::in_order(list, Vec::new()))
    }

    /// Keeps the given order and pins the first endpoint.
    pub fn in_order(preferred: Vec<Arc<Endpoint>>, last_resort: Vec<Arc<Endpoint>>) -> Endpoints {
        let count = preferred.len();
        let mut list = preferred;
        list.extend(last_resort);
        let (pin, ranking, failed_retries, down_at) = Default::default();
        Endpoints { list, preferred: count, pin, ranking, failed_retries, down_at }
    }

    /// Whether a call has just found the cluster down, so that one that pauses need not try too.
    pub fn are_known_down(&self) -> bool {
        self.down_at.lock().is_some_and(|at| clock::since(at) < SHARED_ROUND)
    }

    /// Records the failure of a call that had paused. A first round does not count: it never waits for its turn, so
    /// requests that always fail could keep the paused calls from theirs.
    pub fn record_failed_retry(&self, error: &Error) {
        if has_reached_no_member(error) && self.failed_retries.fetch_add(1, Ordering::Relaxed) >= MIN_FAILED_RETRIES - 1
        {
            *self.down_at.lock() = Some(clock::now());
        }
    }

    fn record_response(&self) {
        if self.failed_retries.load(Ordering::Relaxed) > 0 {
            self.failed_retries.store(0, Ordering::Relaxed);
            *self.down_at.lock() = None;
        }
    }

    pub(super) fn ranking(&self) -> &Mutex<LatencyRanking> {
        &self.ranking
    }

    pub fn list(&self) -> &[Arc<Endpoint>] {
        &self.list
    }

    /// Moves the pin to the next endpoint if this failed one is pinned.
    pub fn pin_after(&self, endpoint: &Arc<Endpoint>) {
        let Some(position) = self.position_of(endpoint) else { return };
        let Some(next) = self.position(position, 1) else { return };
        let _ = self.pin.compare_exchange(position, next, Ordering::Relaxed, Ordering::Relaxed);
    }

    pub(super) fn position_of(&self, endpoint: &Arc<Endpoint>) -> Option<usize> {
        self.list.iter().position(|listed| Arc::ptr_eq(listed, endpoint))
    }

    pub fn preferred(&self) -> &[Arc<Endpoint>] {
        self.list.get(..self.preferred).unwrap_or_default()
    }

    /// The endpoint at which the next call starts.
    pub fn pinned(&self) -> Option<&Arc<Endpoint>> {
        self.list.get(self.pin.load(Ordering::Relaxed))
    }

    /// Pins the first endpoint that matches. Returns false if none does.
    pub fn pin_to(&self, predicate: impl Fn(&Endpoint) -> bool) -> bool {
        let position = self.list.iter().position(|endpoint| predicate(endpoint));
        position.inspect(|position| self.pin.store(*position, Ordering::Relaxed)).is_some()
    }

    /// The endpoint that a call would try after those in `tried`, for work that has no round of its own.
    pub fn pick(&self, tried: &[Arc<Endpoint>]) -> Option<&Arc<Endpoint>> {
        self.round().find(|endpoint| !tried.iter().any(|tried| tried.is_same_endpoint(endpoint)))
    }

    /// Starts a round at the pin.
    pub fn round(&self) -> Round<'_> {
        Round { endpoints: self, start: self.pin.load(Ordering::Relaxed), order: Vec::new(), step: 0 }
    }

    /// The position `step` steps after `start`. A round wraps around the group that contains `start`, then goes through
    /// the other group. Last resorts therefore follow all preferred endpoints, unless one of them is pinned.
    fn position(&self, start: usize, step: usize) -> Option<usize> {
        let step = step.checked_rem(self.list.len())?;
        let (first, count, other) = match start < self.preferred {
            true => (0, self.preferred, self.preferred),
            false => (self.preferred, self.list.len().saturating_sub(self.preferred), 0),
        };
        match step.checked_sub(count) {
            Some(beyond) => Some(other.wrapping_add(beyond)),
            None => Some(start.wrapping_sub(first).wrapping_add(step).checked_rem(count)?.wrapping_add(first)),
        }
    }
}

/// One pass over the ring: the healthy endpoints starting at the pin, then the unhealthy ones. A round moves the pin
/// only if it has not moved since the round began, so a hundred threads that fail together advance it by one.
pub struct Round<'a> {
    endpoints: &'a Endpoints,
    start: usize,
    /// The positions in the order to try. Built only if the pinned endpoint does not suffice.
    order: Vec<usize>,
    step: usize,
}

impl<'a> Iterator for Round<'a> {
    type Item = &'a Arc<Endpoint>;

    fn next(&mut self) -> Option<&'a Arc<Endpoint>> {
        let pinned = self.endpoints.list.get(self.start)?;
        if self.step == 0 && pinned.health().is_healthy() {
            self.step = 1;
            return Some(pinned);
        }
        if self.order.is_empty() {
            self.order = self.order_by_health();
        }
        let position = *self.order.get(self.step)?;
        self.step += 1;
        self.endpoints.list.get(position)
    }
}

impl<'a> Round<'a> {
    /// All positions in ring order, with the unhealthy ones last. Those already tried stay in front.
    fn order_by_health(&self) -> Vec<usize> {
        let count = self.endpoints.list.len();
        let mut order: Vec<usize> = (0..count).filter_map(|step| self.endpoints.position(self.start, step)).collect();
        if let Some(untried) = order.get_mut(self.step..) {
            let is_healthy = |position: &usize| {
                self.endpoints.list.get(*position).is_some_and(|endpoint| endpoint.health().is_healthy())
            };
            // Cached, because health can change meanwhile, and a sort may panic if its order does.
            untried.sort_by_cached_key(|position| !is_healthy(position));
        }
        order
    }

    pub fn endpoints(&self) -> &'a Endpoints {
        self.endpoints
    }

    /// How many endpoints have not been tried.
    pub fn left(&self) -> usize {
        self.endpoints.list.len().saturating_sub(self.step)
    }

    /// Makes later calls start at this endpoint, which has responded.
    pub fn pin(&self, endpoint: &Arc<Endpoint>) {
        self.endpoints.record_response();
        if self.endpoints.list.get(self.start).is_some_and(|pinned| Arc::ptr_eq(pinned, endpoint)) {
            return;
        }
        if let Some(position) = self.endpoints.position_of(endpoint) {
            self.move_pin(position);
        }
    }

    /// Makes later calls start after this endpoint, which has failed.
    pub fn pin_after(&self, endpoint: &Arc<Endpoint>) {
        let position = self.endpoints.position_of(endpoint);
        if let Some(next) = position.and_then(|position| self.endpoints.position(position, 1)) {
            self.move_pin(next);
        }
    }

    /// Ends a round in which all endpoints have failed. The pin advances, so that later calls do not all start at the
    /// same one.
    pub fn fail(&self, errors: &[Error]) {
        if errors.iter().all(|error| matches!(error.status(), Status::Connect | Status::Dns)) {
            *self.endpoints.down_at.lock() = Some(clock::now());
        }
        if let Some(next) = self.endpoints.position(self.start, 1) {
            self.move_pin(next);
        }
    }

    fn move_pin(&self, target: usize) {
        let _ = self.endpoints.pin.compare_exchange(self.start, target, Ordering::Relaxed, Ordering::Relaxed);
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
        let current = Arc::new(Endpoints::arranged(list, order)?);
        Ok(Ring { state: RwLock::new(RingState { current, configured, syncs_started: 0, sync_finished: 0 }), order })
    }

    pub fn current(&self) -> Arc<Endpoints> {
        self.state.read().unwrap_or_else(PoisonError::into_inner).current.clone()
    }

    /// Installs a new list in the client's order. On an error the old list remains.
    pub fn replace(&self, list: Vec<Arc<Endpoint>>) -> Result<()> {
        let configured = Arc::new(list.clone());
        let replacement = Arc::new(Endpoints::arranged(list, self.order)?);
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
    use crate::cluster::health::Symptom;
    use crate::net::url::Url;

    fn ring(count: usize) -> Ring {
        let list = (1..=count)
            .map(|port| Arc::new(Url::parse(&format!("http://h:{port}")).map(Endpoint::new).expect("valid")));
        Ring::new(list.collect(), Order::Shuffled).expect("not empty")
    }

    fn round_order(endpoints: &Endpoints) -> Vec<String> {
        endpoints.round().map(|endpoint| endpoint.url().to_owned()).collect()
    }

    #[test]
    fn a_round_gives_every_endpoint_once_from_the_pin_on() {
        let endpoints = ring(3).current();
        let first = round_order(&endpoints);
        let mut round = endpoints.round();
        round.next();
        let answered = round.next().expect("a second one");
        round.pin(answered);
        let second = round_order(&endpoints);
        assert_eq!(second, [first[1].clone(), first[2].clone(), first[0].clone()]);
    }

    #[test]
    fn threads_that_fail_together_move_the_pin_by_one() {
        let endpoints = ring(3).current();
        let order = round_order(&endpoints);
        let rounds: Vec<_> = (0..10).map(|_| endpoints.round()).collect();
        rounds.iter().for_each(|round| round.fail(&[]));
        assert_eq!(round_order(&endpoints)[0], order[1]);
    }

    #[test]
    fn only_many_failed_retries_in_a_row_show_that_the_cluster_behind_a_proxy_is_down() {
        let (endpoints, of_proxy) = (ring(1).current(), Error::new(Status::HttpStatus, "502"));
        let retry = |error: &Error| endpoints.record_failed_retry(&error.clone().with_list(vec![error.clone()]));
        for _ in 0..2 {
            (1..MIN_FAILED_RETRIES).for_each(|_| retry(&of_proxy));
            retry(&of_proxy.clone().with_grpc_code(14));
            endpoints.round().fail(std::slice::from_ref(&of_proxy));
            assert!(endpoints.down_at.lock().is_none());
            retry(&of_proxy);
            assert!(endpoints.down_at.lock().is_some());
            endpoints.round().pin(&endpoints.list()[0]);
        }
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
    fn the_endpoints_left_are_those_that_were_not_asked() {
        let endpoints = ring(3).current();
        let mut round = endpoints.round();
        assert_eq!(round.left(), 3);
        round.next();
        assert_eq!(round.left(), 2);
        while round.next().is_some() {}
        assert_eq!(round.left(), 0);
    }

    #[test]
    fn bad_endpoints_are_asked_last_and_each_is_asked_all_the_same() {
        let endpoints = Endpoints::in_order(named(&["a", "b", "c", "d"]), Vec::new());
        let health = |position: usize| endpoints.list[position].health();
        health(0).set_symptom(Some(Symptom::Silent));
        assert_eq!(names(&endpoints), "b c d a");
        health(2).set_symptom(Some(Symptom::Isolated));
        assert_eq!(names(&endpoints), "b d a c");
        health(1).set_symptom(Some(Symptom::Silent));
        health(3).set_symptom(Some(Symptom::Silent));
        assert_eq!(names(&endpoints), "a b c d");
        health(2).set_symptom(None);
        assert_eq!(names(&endpoints), "c a b d");
    }

    #[test]
    fn a_pick_passes_over_what_was_tried_and_prefers_what_is_healthy() {
        let endpoints = Endpoints::in_order(named(&["a", "b", "c"]), Vec::new());
        endpoints.list[1].health().set_symptom(Some(Symptom::Silent));
        let pick = |tried| endpoints.pick(&named(tried)).map(|endpoint| &**endpoint.host_header());
        assert_eq!([&["a"][..], &["a", "c"], &["a", "b", "c"]].map(pick), [Some("c"), Some("b"), None]);
    }

    #[test]
    fn an_endpoint_that_turns_bad_during_a_walk_is_not_asked_twice() {
        let endpoints = Endpoints::in_order(named(&["a", "b", "c"]), Vec::new());
        let mut round = endpoints.round();
        let mut tried = vec![&**round.next().expect("a").host_header()];
        endpoints.list[0].health().set_symptom(Some(Symptom::Silent));
        endpoints.list[1].health().set_symptom(Some(Symptom::Silent));
        tried.extend(round.map(|endpoint| &**endpoint.host_header()));
        assert_eq!(tried, ["a", "c", "b"]);
    }

    fn named(names: &[&str]) -> Vec<Arc<Endpoint>> {
        names
            .iter()
            .map(|name| Arc::new(Url::parse(&format!("http://{name}")).map(Endpoint::new).expect("valid")))
            .collect()
    }

    fn names(endpoints: &Endpoints) -> String {
        round_order(endpoints).iter().map(|url| url.trim_start_matches("http://")).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_last_resort_is_asked_after_all_that_is_preferred_wherever_the_pin_is() {
        let endpoints = Endpoints::in_order(named(&["a", "b", "c"]), named(&["x", "y"]));
        let orders = ["a b c x y", "b c a x y", "c a b x y", "x y a b c", "y x a b c"];
        for round_order in orders {
            assert!(endpoints.pin_to(|endpoint| round_order.starts_with(&**endpoint.host_header())));
            assert_eq!(names(&endpoints), round_order);
        }
    }

    #[test]
    fn a_last_resort_that_answered_stays_pinned_until_it_fails() {
        let endpoints = Endpoints::in_order(named(&["a", "b"]), named(&["x"]));
        let mut round = endpoints.round();
        let last = round.by_ref().last().expect("x");
        round.pin(last);
        assert_eq!(names(&endpoints), "x a b");
        endpoints.round().pin_after(last);
        assert_eq!(names(&endpoints), "a b x");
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
