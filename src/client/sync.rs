//! Sync: the endpoints become those that the cluster itself advertises, and the configured ones stay behind them.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::dispatcher::Dispatcher;
use super::member_list::MemberList;
use crate::cluster::call;
use crate::cluster::call::Destination;
use crate::cluster::caller::Boxed;
use crate::cluster::config::SelectionMode;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::protocol::Protocol;
use crate::cluster::ring::Endpoints;
use crate::common::error::{Error, Result};
use crate::common::log::{Level, Log};
use crate::common::status::Status;
use crate::common::{random, redacted_url};
use crate::net::url::Url;
use crate::rt::context::{Context, within};

/// How long a sync tries to reach advertised endpoints before it leaves the pin at the one that has just answered.
const PATIENCE_TO_REACH: Duration = Duration::from_secs(2);

impl Dispatcher {
    /// Replaces the endpoints by those that the members advertise.
    pub async fn sync(self) -> Result<()> {
        let state = self.state.clone();
        let sync = |caller, protocol| -> Boxed<()> {
            Box::pin(Dispatcher { caller, state: state.clone() }.with_shared_deadline().sync_over(protocol))
        };
        self.dispatch(|caller| sync(caller, Protocol::V2), |api| sync(api.caller, Protocol::V3)).await
    }

    async fn sync_over(self, protocol: Protocol) -> Result<()> {
        let (cluster, context) = (self.cluster(), self.caller.context.as_ref());
        let started = cluster.ring.start_sync();
        let list = self.member_list_at(protocol, self.caller.all_endpoints()).await?;
        let current = cluster.ring.current();
        let advertised = Advertised::new(&list, &started.configured, current.list(), &cluster.config.log)?;
        let unchanged = advertised.is_the_same_as(current.preferred());
        let endpoints = match cluster.config.selection_mode {
            SelectionMode::Random if unchanged => return Ok(()),
            SelectionMode::Random => Arc::new(advertised.shuffled()),
            SelectionMode::Leader => {
                let endpoints = Arc::new(advertised.in_order());
                self.pin_leader(protocol, &endpoints).await?;
                endpoints
            }
        };
        let starting = self.start_where_reachable(protocol, &endpoints, &list, patience(context));
        call::unless_interrupted(context, &cluster.closed, starting).await?;
        let same_pin =
            current.pinned().map(|endpoint| endpoint.url()) == endpoints.pinned().map(|endpoint| endpoint.url());
        if cluster.ring.finish_sync(&started, endpoints.clone()) && !(unchanged && same_pin) {
            let list: Vec<&str> = endpoints.list().iter().map(|endpoint| endpoint.url()).collect();
            let pinned = endpoints.pinned().map_or("", |endpoint| endpoint.url());
            let text = format!("after a sync the endpoints are {}; calls start at {pinned}", list.join(", "));
            cluster.config.log.write(Level::Info, &text);
        }
        Ok(())
    }

    /// Pins the first client URL of the leader that is among the endpoints. Go looks at the very first only.
    async fn pin_leader(&self, protocol: Protocol, endpoints: &Arc<Endpoints>) -> Result<()> {
        let destination = Destination { endpoints: endpoints.clone(), with_credentials: true };
        let urls = self.leader_at(protocol, destination).await.map_err(no_leader)?;
        let places = urls.iter().filter_map(|url| Url::parse(url).ok());
        for place in places {
            if endpoints.pin_to(|endpoint| endpoint.is_same_place(&place)) {
                return Ok(());
            }
        }
        let why = format!("the leader's client URLs ({}) are not among the endpoints", redacted_url::list(&urls));
        Err(no_leader(Error::new(Status::NoEndpoints, why)))
    }

    /// An advertised endpoint that cannot be reached from here (a container's localhost, an address behind NAT) must not cost
    /// the next call anything: the pin goes to the first endpoint that can be reached, or to the one that has just answered.
    async fn start_where_reachable(
        &self,
        protocol: Protocol,
        endpoints: &Endpoints,
        listed: &MemberList,
        patience: Duration,
    ) {
        let until = Instant::now() + patience;
        let mut round = endpoints.round();
        for left in (1..=endpoints.preferred().len()).rev() {
            let Some(endpoint) = round.next_endpoint() else { break };
            let left = u32::try_from(left).unwrap_or(u32::MAX);
            let share = until.saturating_duration_since(Instant::now()).checked_div(left).unwrap_or_default();
            if *endpoint.url() == *listed.endpoint {
                return round.pin(endpoint);
            }
            match self.reach(protocol, endpoint, listed, share).await {
                Ok(()) => return round.pin(endpoint),
                Err(error) => {
                    let text = format!("sync: {} is advertised, but: {}", endpoint.url(), error.message());
                    self.cluster().config.log.write(Level::Warn, &text);
                }
            }
        }
        endpoints.pin_to(|endpoint| *endpoint.url() == *listed.endpoint);
    }

    /// A connection says little: localhost may be another machine's, a gateway may accept everything. So a member of the same
    /// cluster has to answer.
    async fn reach(
        &self,
        protocol: Protocol,
        endpoint: &Arc<Endpoint>,
        listed: &MemberList,
        patience: Duration,
    ) -> Result<()> {
        let endpoints = Arc::new(Endpoints::in_order(vec![endpoint.clone()], Vec::new()));
        let destination = Destination { endpoints, with_credentials: true };
        let dispatcher = self.with_context(within(None, Some(patience)));
        match dispatcher.member_list_at(protocol, destination).await?.is_of_another_cluster(listed) {
            true => Err(Error::new(Status::InvalidResponse, format!("{} belongs to another cluster", endpoint.url()))),
            false => Ok(()),
        }
    }
}

/// What the members advertise, as far as this client may use it, and what it keeps as a last resort.
#[derive(Debug)]
struct Advertised {
    usable: Vec<Arc<Endpoint>>,
    last_resort: Vec<Arc<Endpoint>>,
}

impl Advertised {
    /// URLs that cannot be used are left out with a warning; it is an error only when none is left.
    /// What is known of `present` endpoints is kept.
    fn new(
        list: &MemberList,
        configured: &[Arc<Endpoint>],
        present: &[Arc<Endpoint>],
        log: &Log,
    ) -> Result<Advertised> {
        let mut usable: Vec<Arc<Endpoint>> = Vec::new();
        let mut refusals = Vec::new();
        for url in &list.client_urls {
            match adopt(url, list, configured, present) {
                Ok(endpoint) if usable.iter().any(|known| known.is_same_place(&endpoint)) => {}
                Ok(endpoint) => usable.push(endpoint),
                Err(why) => refusals.push(why),
            }
        }
        for why in &refusals {
            log.write(Level::Warn, &format!("sync: an advertised client URL is left out: {why}"));
        }
        if usable.is_empty() {
            let why = match refusals.is_empty() {
                true => "no member advertises a client URL".to_owned(),
                false => format!("no advertised client URL can be used: {}", refusals.join("; ")),
            };
            return Err(Error::new(Status::NoEndpoints, format!("no endpoints available: {why}; the endpoints stay")));
        }
        let is_advertised = |endpoint: &Endpoint| usable.iter().any(|known| known.is_same_place(endpoint));
        let last_resort = configured.iter().filter(|endpoint| !is_advertised(endpoint)).cloned().collect();
        Ok(Advertised { usable, last_resort })
    }

    /// As Go compares: the same endpoints in any order. A cluster that was made anew is another one in the same places.
    fn is_the_same_as(&self, preferred: &[Arc<Endpoint>]) -> bool {
        let is_same = |one: &Endpoint, other: &Endpoint| one.is_same_place(other) && one.cluster() == other.cluster();
        let is_in = |list: &[Arc<Endpoint>], endpoint: &Endpoint| list.iter().any(|known| is_same(known, endpoint));
        self.usable.len() == preferred.len() && preferred.iter().all(|endpoint| is_in(&self.usable, endpoint))
    }

    fn in_order(self) -> Endpoints {
        Endpoints::in_order(self.usable, self.last_resort)
    }

    fn shuffled(mut self) -> Endpoints {
        random::generator().shuffle(&mut self.usable);
        random::generator().shuffle(&mut self.last_resort);
        self.in_order()
    }
}

/// The endpoint behind an advertised URL, or why this client must not or cannot use it. etcd's grpc-proxy tells addresses without a
/// scheme, which are reached as whoever has told them.
fn adopt(
    url: &str,
    list: &MemberList,
    configured: &[Arc<Endpoint>],
    present: &[Arc<Endpoint>],
) -> std::result::Result<Arc<Endpoint>, String> {
    let is_told_by_tls = matches!(list.endpoint.split_once("://"), Some(("https" | "unixs", _)));
    let endpoint = Url::parse_given(url)?;
    let endpoint = if is_told_by_tls { endpoint.encrypted_unless_said() } else { endpoint };
    let cluster = list.cluster;
    let is_it = |known: &&Arc<Endpoint>| known.is_same_place(&endpoint);
    if let Some(known) = configured.iter().find(is_it) {
        return Ok(known.clone());
    }
    if let Some(known) = present.iter().find(is_it) {
        let is_told_alike = known.cluster() == cluster;
        return Ok(if is_told_alike { known.clone() } else { Arc::new(Endpoint::clone(known).of_cluster(cluster)) });
    }
    let is_encrypted = |endpoint: &Url| endpoint.origin().scheme.is_encrypted();
    if !is_encrypted(&endpoint) && configured.iter().all(|known| is_encrypted(known)) {
        let why = "is plain text, and every configured endpoint is encrypted; configure one plain endpoint to allow it";
        return Err(format!("'{}': {why}", endpoint.url()));
    }
    // Credentials that all configured URLs carry are the cluster's and not one endpoint's.
    let mut own = configured.iter().map(|known| known.own_credentials());
    let first = own.next().flatten();
    let shared = first.filter(|_| own.all(|other| other == first)).cloned();
    Ok(Arc::new(Endpoint::new(endpoint.with_own_credentials(shared)).of_cluster(cluster)))
}

/// What ended the whole call stays what it is; any other failure means that there is no leader to be found.
pub fn no_leader(error: Error) -> Error {
    if matches!(error.status(), Status::Canceled | Status::DeadlineExceeded | Status::Closed) {
        return error;
    }
    let text = format!("no leader endpoint available: {}", error.message());
    let list = if error.list().is_empty() { vec![error] } else { error.list().to_vec() };
    Error::new(Status::NoLeaderEndpoint, text).with_list(list)
}

/// The sync itself must not fail for lack of time only because others cannot be reached.
fn patience(context: Option<&Context>) -> Duration {
    let left = context.and_then(Context::deadline).map(|deadline| deadline.saturating_duration_since(Instant::now()));
    left.map_or(PATIENCE_TO_REACH, |left| PATIENCE_TO_REACH.min(left / 2))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::common::credentials::Credentials;
    use crate::net::cluster_id::ClusterId;

    fn configured(urls: &[&str]) -> Vec<Arc<Endpoint>> {
        urls.iter().map(|url| Arc::new(Url::parse(url).map(Endpoint::new).expect("valid"))).collect()
    }

    fn advertised(urls: &[&str], known: &[&str]) -> Result<Advertised> {
        Advertised::new(&list(urls, None), &configured(known), &[], &Log::default())
    }

    fn list(urls: &[&str], cluster: Option<ClusterId>) -> MemberList {
        let client_urls = urls.iter().map(|url| (*url).to_owned()).collect();
        MemberList { endpoint: "http://c:1".into(), client_urls, cluster }
    }

    fn urls(list: &[Arc<Endpoint>]) -> Vec<&str> {
        list.iter().map(|endpoint| endpoint.url()).collect()
    }

    #[test]
    fn the_configured_endpoints_that_nobody_advertises_stay_as_a_last_resort() {
        let advertised = advertised(&["http://a:1", "http://b:1/", "http://a:1"], &["http://b:1", "http://c:1"]);
        let advertised = advertised.expect("usable");
        assert_eq!(urls(&advertised.usable), ["http://a:1", "http://b:1"]);
        assert_eq!(urls(&advertised.last_resort), ["http://c:1"]);
    }

    #[test]
    fn what_cannot_be_used_is_left_out_and_only_nothing_at_all_is_an_error() {
        let some = advertised(&["localhost", "ftp://a", "http://b:1", ":"], &["http://c:1"]).expect("one is usable");
        assert_eq!(urls(&some.usable), ["http://b:1"]);
        for none in [&[][..], &["ftp://a"]] {
            assert_eq!(advertised(none, &["http://c:1"]).expect_err("nothing").status(), Status::NoEndpoints);
        }
    }

    #[test]
    fn an_address_without_scheme_is_reached_as_whoever_has_told_it() {
        for (teller, told) in
            [("http://c:1", "http://a:1"), ("https://c:1", "https://a:1"), ("unix:///c", "http://a:1")]
        {
            let list = MemberList { endpoint: teller.into(), ..list(&["a:1"], None) };
            let advertised = Advertised::new(&list, &configured(&[teller]), &[], &Log::default()).expect("usable");
            assert_eq!(urls(&advertised.usable), [told]);
        }
    }

    #[test]
    fn an_encrypted_client_is_never_led_to_plain_text() {
        let error = advertised(&["http://b:1"], &["https://a:1", "https://c:1"]).expect_err("plain");
        assert!(error.status() == Status::NoEndpoints && error.message().contains("plain text"), "{error}");
        assert!(advertised(&["http://b:1"], &["https://a:1", "http://c:1"]).is_ok(), "a mixed setup allows both");
    }

    #[test]
    fn credentials_in_all_urls_go_along_and_those_of_one_url_do_not() {
        let own = |known: &[&str]| {
            let advertised = advertised(&["http://new:1"], known).expect("usable");
            advertised.usable.first().and_then(|endpoint| endpoint.own_credentials().cloned())
        };
        assert_eq!(own(&["http://u:p@a:1", "http://u:p@b:1"]), Some(Credentials::new("u", "p")));
        assert_eq!(own(&["http://u:p@a:1", "http://b:1"]), None);
        assert_eq!(own(&["http://u:p@a:1", "http://v:p@b:1"]), None);
    }

    #[test]
    fn a_list_is_the_same_in_any_order() {
        let same = advertised(&["http://b:1", "http://a:1"], &["http://a:1"]).expect("usable");
        assert!(same.is_the_same_as(&configured(&["http://a:1", "http://b:1"])));
        assert!(!same.is_the_same_as(&configured(&["http://a:1"])));
        assert!(!same.is_the_same_as(&configured(&["http://a:1", "http://c:1"])));
    }

    #[test]
    fn an_endpoint_belongs_to_the_cluster_that_tells_it_unless_the_application_has_named_it() {
        let (known, log) = (configured(&["http://a:1"]), Log::default());
        let told_by = |cluster: Option<ClusterId>, present: &[Arc<Endpoint>]| {
            let told = Advertised::new(&list(&["http://a:1", "http://b:1"], cluster), &known, present, &log);
            told.expect("usable").usable
        };
        let clusters = |told: &[Arc<Endpoint>]| told.iter().map(|endpoint| endpoint.cluster()).collect::<Vec<_>>();
        let (old, new) = (ClusterId::new(7), ClusterId::new(8));
        let first = told_by(old, &[]);
        assert_eq!(clusters(&first), [None, old]);
        assert!(Arc::ptr_eq(&told_by(old, &first)[1], &first[1]), "what is known of it is kept");
        assert_eq!(clusters(&told_by(new, &first)), [None, new], "a cluster that was made anew in the same places");
    }
}
