//! Chooses the endpoint for a call or a stream. A list of endpoints has a pin that marks where the next call starts. A
//! `Round` goes from there through those that are healthy, and then through the others.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::endpoint::Endpoint;
use super::latency_ranking::LatencyRanking;
use super::outage::Outage;
use crate::common::mutex::Mutex;

/// A list of endpoints and its pin. A round keeps the list it started with, even if the list is replaced meanwhile.
///
/// After a sync there are two groups. Advertised endpoints are preferred; configured endpoints that the cluster does
/// not advertise follow as a last resort.
#[derive(Debug)]
pub struct Endpoints {
    /// The preferred endpoints come first.
    list: Vec<Arc<Endpoint>>,
    preferred_count: usize,
    pin: AtomicUsize,
    pub(super) ranking: Mutex<LatencyRanking>,
    pub outage: Outage,
}

impl Endpoints {
    /// Keeps the given order and pins the first endpoint.
    pub fn in_order(preferred: Vec<Arc<Endpoint>>, last_resort: Vec<Arc<Endpoint>>) -> Endpoints {
        let preferred_count = preferred.len();
        let mut list = preferred;
        list.extend(last_resort);
        Endpoints {
            list,
            preferred_count,
            pin: AtomicUsize::new(0),
            ranking: Mutex::default(),
            outage: Outage::default(),
        }
    }

    pub fn list(&self) -> &[Arc<Endpoint>] {
        &self.list
    }

    /// False for a call that names its server.
    pub fn are_for_own_cluster(&self) -> bool {
        self.list.iter().any(|endpoint| endpoint.is_for_own_cluster())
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
        self.list.get(..self.preferred_count).unwrap_or_default()
    }

    /// The endpoint at which the next call starts.
    pub fn pinned(&self) -> Option<&Arc<Endpoint>> {
        self.list.get(self.pin.load(Ordering::Relaxed))
    }

    /// Pins the first endpoint that matches. Returns false if none does.
    pub fn pin_to(&self, predicate: impl Fn(&Endpoint) -> bool) -> bool {
        let Some(position) = self.list.iter().position(|endpoint| predicate(endpoint)) else { return false };
        self.pin.store(position, Ordering::Relaxed);
        true
    }

    /// The endpoint that a call would try after those in `tried`, for work that has no round of its own.
    pub fn pick(self: &Arc<Self>, tried: &[Arc<Endpoint>]) -> Option<Arc<Endpoint>> {
        self.round().find(|endpoint| !tried.iter().any(|earlier| earlier.is_same_endpoint(endpoint)))
    }

    /// Starts a round at the pin.
    pub fn round(self: &Arc<Self>) -> Round {
        Round { endpoints: self.clone(), start: self.pin.load(Ordering::Relaxed), order: Vec::new(), step: 0 }
    }

    /// The position `step` steps after `start`. A round wraps around the group that contains `start`, then goes through
    /// the other group. Last resorts therefore follow all preferred endpoints, unless one of them is pinned.
    fn position(&self, start: usize, step: usize) -> Option<usize> {
        let step = step.checked_rem(self.list.len())?;
        let preferred = 0..self.preferred_count;
        let last_resorts = self.preferred_count..self.list.len();
        let (own_group, other_group) =
            if preferred.contains(&start) { (preferred, last_resorts) } else { (last_resorts, preferred) };
        if let Some(beyond) = step.checked_sub(own_group.len()) {
            return Some(other_group.start.wrapping_add(beyond));
        }
        let offset = start.wrapping_sub(own_group.start).wrapping_add(step).checked_rem(own_group.len())?;
        Some(own_group.start.wrapping_add(offset))
    }
}

/// One pass over the ring: the healthy endpoints starting at the pin, then the unhealthy ones. A round moves the pin
/// only if it has not moved since the round began, so a hundred threads that fail together advance it by one.
pub struct Round {
    endpoints: Arc<Endpoints>,
    start: usize,
    /// The positions in the order to try. Built only if the pinned endpoint does not suffice.
    order: Vec<usize>,
    step: usize,
}

impl Iterator for Round {
    type Item = Arc<Endpoint>;

    fn next(&mut self) -> Option<Arc<Endpoint>> {
        let pinned = self.endpoints.list.get(self.start)?;
        if self.step == 0 && pinned.health().is_healthy() {
            self.step = 1;
            return Some(pinned.clone());
        }
        if self.order.is_empty() {
            self.order = self.order_by_health();
        }
        let position = *self.order.get(self.step)?;
        self.step += 1;
        self.endpoints.list.get(position).cloned()
    }
}

impl Round {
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

    pub fn endpoints(&self) -> &Arc<Endpoints> {
        &self.endpoints
    }

    /// How many endpoints have not been tried.
    pub fn left(&self) -> usize {
        self.endpoints.list.len().saturating_sub(self.step)
    }

    /// Makes later calls start at this endpoint, which has responded.
    pub fn pin(&self, endpoint: &Arc<Endpoint>) {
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
    pub fn fail(&self) {
        if let Some(next) = self.endpoints.position(self.start, 1) {
            self.move_pin(next);
        }
    }

    fn move_pin(&self, target: usize) {
        let _ = self.endpoints.pin.compare_exchange(self.start, target, Ordering::Relaxed, Ordering::Relaxed);
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::cluster::health::Symptom;
    use crate::net::url::Url;

    fn in_order(preferred: &[&str], last_resort: &[&str]) -> Arc<Endpoints> {
        Arc::new(Endpoints::in_order(named(preferred), named(last_resort)))
    }

    pub fn round_order(endpoints: &Arc<Endpoints>) -> Vec<String> {
        endpoints.round().map(|endpoint| endpoint.url().to_owned()).collect()
    }

    #[test]
    fn a_round_gives_every_endpoint_once_from_the_pin_on() {
        let endpoints = in_order(&["a", "b", "c"], &[]);
        let first = round_order(&endpoints);
        let mut round = endpoints.round();
        round.next();
        let answered = round.next().expect("a second one");
        round.pin(&answered);
        let second = round_order(&endpoints);
        assert_eq!(second, [first[1].clone(), first[2].clone(), first[0].clone()]);
    }

    #[test]
    fn threads_that_fail_together_move_the_pin_by_one() {
        let endpoints = in_order(&["a", "b", "c"], &[]);
        let order = round_order(&endpoints);
        let rounds: Vec<_> = (0..10).map(|_| endpoints.round()).collect();
        rounds.iter().for_each(|round| round.fail());
        assert_eq!(round_order(&endpoints)[0], order[1]);
    }

    #[test]
    fn the_endpoints_left_are_those_that_were_not_asked() {
        let endpoints = in_order(&["a", "b", "c"], &[]);
        let mut round = endpoints.round();
        assert_eq!(round.left(), 3);
        round.next();
        assert_eq!(round.left(), 2);
        while round.next().is_some() {}
        assert_eq!(round.left(), 0);
    }

    #[test]
    fn bad_endpoints_are_asked_last_and_each_is_asked_all_the_same() {
        let endpoints = in_order(&["a", "b", "c", "d"], &[]);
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
        let endpoints = in_order(&["a", "b", "c"], &[]);
        endpoints.list[1].health().set_symptom(Some(Symptom::Silent));
        let pick = |tried| endpoints.pick(&named(tried)).and_then(|endpoint| endpoint.host_header().chars().next());
        assert_eq!([&["a"][..], &["a", "c"], &["a", "b", "c"]].map(pick), [Some('c'), Some('b'), None]);
    }

    #[test]
    fn an_endpoint_that_turns_bad_during_a_walk_is_not_asked_twice() {
        let endpoints = in_order(&["a", "b", "c"], &[]);
        let mut round = endpoints.round();
        let mut tried = vec![round.next().expect("a").host_header().to_string()];
        endpoints.list[0].health().set_symptom(Some(Symptom::Silent));
        endpoints.list[1].health().set_symptom(Some(Symptom::Silent));
        tried.extend(round.map(|endpoint| endpoint.host_header().to_string()));
        assert_eq!(tried, ["a", "c", "b"]);
    }

    pub fn named(names: &[&str]) -> Vec<Arc<Endpoint>> {
        names
            .iter()
            .map(|name| Arc::new(Url::parse(&format!("http://{name}")).map(Endpoint::new).expect("valid")))
            .collect()
    }

    pub fn names(endpoints: &Arc<Endpoints>) -> String {
        round_order(endpoints).iter().map(|url| url.trim_start_matches("http://")).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_last_resort_is_asked_after_all_that_is_preferred_wherever_the_pin_is() {
        let endpoints = in_order(&["a", "b", "c"], &["x", "y"]);
        let orders = ["a b c x y", "b c a x y", "c a b x y", "x y a b c", "y x a b c"];
        for round_order in orders {
            assert!(endpoints.pin_to(|endpoint| round_order.starts_with(&**endpoint.host_header())));
            assert_eq!(names(&endpoints), round_order);
        }
    }

    #[test]
    fn a_last_resort_that_answered_stays_pinned_until_it_fails() {
        let endpoints = in_order(&["a", "b"], &["x"]);
        let mut round = endpoints.round();
        let last = round.by_ref().last().expect("x");
        round.pin(&last);
        assert_eq!(names(&endpoints), "x a b");
        endpoints.round().pin_after(&last);
        assert_eq!(names(&endpoints), "a b x");
    }
}
