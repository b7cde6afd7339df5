//! Sync replaces the endpoints with those that the cluster advertises, over either API. The configured ones remain as a
//! last resort.

use std::sync::Arc;
use std::time::Duration;

use super::dispatcher::{Answerer, Dispatcher};
use crate::cluster::call;
use crate::cluster::call::Answered;
use crate::cluster::caller::{Boxed, Destination};
use crate::cluster::config::{Protocol, SelectionMode};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::ring::Order;
use crate::cluster::selection::Endpoints;
use crate::common::error::{Effect, Error, Result};
use crate::common::log::{Level, Log};
use crate::common::redacted_url;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::net::url::Url;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::rt::future::BoxFuture;
use crate::v2::failure::RequestInfo;
use crate::{compat, v2};

/// The limit for the URLs that the members advertise, because each becomes an endpoint.
pub(super) const MAX_URLS: usize = 1000;

/// How long a sync tries to reach advertised endpoints before it pins the one that returned the member list.
const MAX_REACH_TIMEOUT: Duration = Duration::from_secs(2);

impl Dispatcher {
    /// Replaces the endpoints by those that the members advertise.
    pub async fn sync(self) -> Result<()> {
        let state = self.state.clone();
        let sync = |caller, protocol| -> Boxed<()> {
            Box::pin(Dispatcher { caller, state: state.clone() }.with_shared_deadline().sync_over(protocol))
        };
        self.dispatch_about_members(
            Answerer::OwnCluster,
            |caller| sync(caller, Protocol::V2),
            |api| sync(api.caller, Protocol::V3),
        )
        .await
    }

    #[inline(never)]
    fn sync_over(self, protocol: Protocol) -> BoxFuture<'static, Result<()>> {
        Box::pin(async move {
            let (cluster, context) = (self.cluster(), self.caller.context.as_ref());
            let started = cluster.ring.start_sync();
            let list = self.member_list_at(protocol, self.caller.all_endpoints()).await?;
            let current = cluster.ring.current();
            let advertised = Advertised::new(&list, &started.configured, current.list(), &cluster.config.log)?;
            let unchanged = advertised.is_same_as(current.preferred());
            let endpoints = match cluster.config.selection_mode {
                SelectionMode::Leader => {
                    let endpoints = Arc::new(advertised.in_order());
                    self.pin_leader(protocol, &endpoints).await?;
                    endpoints
                }
                _ if unchanged => return Ok(()),
                SelectionMode::Random | SelectionMode::Nearest | SelectionMode::Balanced => {
                    let endpoints = Arc::new(advertised.arranged(cluster.ring.order));
                    // Clients that all start from one address spread at once.
                    if !started.is_first() {
                        cluster.ring.order.keep_pin(&current, &endpoints);
                    }
                    endpoints
                }
            };
            let pinning = self.pin_reachable(protocol, &endpoints, &list, reach_timeout(context));
            call::unless_interrupted(context, &cluster.closed, pinning).await?;
            let same_pin =
                current.pinned().map(|endpoint| endpoint.url()) == endpoints.pinned().map(|endpoint| endpoint.url());
            if cluster.ring.finish_sync(&started, endpoints.clone()) && !(unchanged && same_pin) {
                let list: Vec<&str> = endpoints.list().iter().map(|endpoint| endpoint.url()).collect();
                let pinned = endpoints.pinned().map_or("", |endpoint| endpoint.url());
                let text = format!("after a sync the endpoints are {}; calls start at {pinned}", list.join(", "));
                cluster.config.log.write(Level::Info, &text);
            }
            Ok(())
        })
    }

    /// Pins the first of the leader's client URLs that is among the endpoints. The Go client tries only the first URL.
    async fn pin_leader(&self, protocol: Protocol, endpoints: &Arc<Endpoints>) -> Result<()> {
        let destination = Destination { endpoints: endpoints.clone(), with_credentials: true };
        let urls = self.leader_at(protocol, destination).await.map_err(no_leader)?;
        let leader_urls = urls.iter().filter_map(|url| Url::parse(url).ok());
        for url in leader_urls {
            if endpoints.pin_to(|endpoint| endpoint.is_same_endpoint(&url)) {
                return Ok(());
            }
        }
        let why = format!("the leader's client URLs ({}) are not among the endpoints", redacted_url::list(&urls));
        Err(no_leader(Error::new(Status::NoEndpoints, why)))
    }

    /// Pins the first reachable endpoint, or else the one that returned the member list. An advertised address may be
    /// unreachable from here (a container's localhost, an address behind NAT) and must not delay the next call.
    async fn pin_reachable(
        &self,
        protocol: Protocol,
        endpoints: &Arc<Endpoints>,
        listed: &MemberList,
        timeout: Duration,
    ) {
        let until = clock::now() + timeout;
        let mut round = endpoints.round();
        for left in (1..=endpoints.preferred().len()).rev() {
            let Some(endpoint) = &round.next() else { break };
            let left = u32::try_from(left).unwrap_or(u32::MAX);
            let share = until.saturating_duration_since(clock::now()).checked_div(left).unwrap_or_default();
            if *endpoint.url() == *listed.endpoint {
                return round.pin(endpoint);
            }
            match self.check_reachable(protocol, endpoint, listed, share).await {
                Ok(()) => return round.pin(endpoint),
                Err(error) => {
                    let text = format!("sync: {} is advertised, but: {}", endpoint.url(), error.message());
                    self.cluster().config.log.write(Level::Warn, &text);
                }
            }
        }
        endpoints.pin_to(|endpoint| *endpoint.url() == *listed.endpoint);
    }

    /// Requires a response from a member of the same cluster. A connection alone proves little: localhost may refer to
    /// another machine, and a gateway may accept every connection.
    async fn check_reachable(
        &self,
        protocol: Protocol,
        endpoint: &Arc<Endpoint>,
        listed: &MemberList,
        timeout: Duration,
    ) -> Result<()> {
        let endpoints = Arc::new(Endpoints::in_order(vec![endpoint.clone()], Vec::new()));
        let destination = Destination { endpoints, with_credentials: true };
        let dispatcher = self.with_context(within(None, Some(timeout)));
        match dispatcher.member_list_at(protocol, destination).await?.is_from_other_cluster(listed) {
            true => Err(Error::new(Status::InvalidResponse, format!("{} belongs to another cluster", endpoint.url()))),
            false => Ok(()),
        }
    }
}

/// The advertised endpoints that this client may use, and the configured ones that it keeps as a last resort.
#[derive(Debug)]
struct Advertised {
    usable: Vec<Arc<Endpoint>>,
    last_resort: Vec<Arc<Endpoint>>,
}

impl Advertised {
    /// Skips unusable URLs with a warning, and fails only if none remains. Endpoints in `current` keep their health.
    fn new(
        list: &MemberList,
        configured: &[Arc<Endpoint>],
        current: &[Arc<Endpoint>],
        log: &Log,
    ) -> Result<Advertised> {
        let mut usable: Vec<Arc<Endpoint>> = Vec::new();
        let mut rejections = Vec::new();
        for url in &list.client_urls {
            match endpoint_for(url, list, configured, current) {
                Ok(endpoint) if usable.iter().any(|known| known.is_same_endpoint(&endpoint)) => {}
                Ok(endpoint) => usable.push(endpoint),
                Err(why) => rejections.push(why),
            }
        }
        for why in &rejections {
            log.write(Level::Warn, &format!("sync: an advertised client URL is left out: {why}"));
        }
        if usable.is_empty() {
            let why = match rejections.is_empty() {
                true => "no member advertises a client URL".to_owned(),
                false => format!("no advertised client URL can be used: {}", rejections.join("; ")),
            };
            return Err(Error::new(Status::NoEndpoints, format!("no endpoints available: {why}; the endpoints stay")));
        }
        let is_advertised = |endpoint: &Endpoint| usable.iter().any(|known| known.is_same_endpoint(endpoint));
        let last_resort = configured.iter().filter(|endpoint| !is_advertised(endpoint)).cloned().collect();
        Ok(Advertised { usable, last_resort })
    }

    /// Compares without regard to order, as the Go client does. A cluster recreated at the same addresses is different.
    fn is_same_as(&self, preferred: &[Arc<Endpoint>]) -> bool {
        let is_same =
            |one: &Endpoint, other: &Endpoint| one.is_same_endpoint(other) && one.cluster() == other.cluster();
        let is_in = |list: &[Arc<Endpoint>], endpoint: &Endpoint| list.iter().any(|known| is_same(known, endpoint));
        self.usable.len() == preferred.len() && preferred.iter().all(|endpoint| is_in(&self.usable, endpoint))
    }

    fn in_order(self) -> Endpoints {
        Endpoints::in_order(self.usable, self.last_resort)
    }

    fn arranged(mut self, order: Order) -> Endpoints {
        order.apply(&mut self.usable);
        order.apply(&mut self.last_resort);
        self.in_order()
    }
}

/// Returns the endpoint for an advertised URL, or the reason why this client cannot use it. etcd's grpc-proxy
/// advertises addresses without a scheme; they use TLS if the endpoint that listed them does.
pub(super) fn endpoint_for(
    url: &str,
    list: &MemberList,
    configured: &[Arc<Endpoint>],
    current: &[Arc<Endpoint>],
) -> Result<Arc<Endpoint>, String> {
    let is_source_encrypted = matches!(list.endpoint.split_once("://"), Some(("https" | "unixs", _)));
    let endpoint = Url::parse_lenient(url)?;
    let endpoint = if is_source_encrypted { endpoint.default_to_https() } else { endpoint };
    let cluster = list.cluster;
    let has_same_address = |known: &&Arc<Endpoint>| known.is_same_endpoint(&endpoint);
    if let Some(known) = configured.iter().find(has_same_address) {
        return Ok(known.clone());
    }
    if let Some(known) = current.iter().find(has_same_address) {
        let is_same_cluster = known.cluster() == cluster;
        return Ok(if is_same_cluster {
            known.clone()
        } else {
            Arc::new(Endpoint::clone(known).with_cluster(cluster))
        });
    }
    let is_encrypted = |endpoint: &Url| endpoint.origin().scheme.is_encrypted();
    if !is_encrypted(&endpoint) && configured.iter().all(|known| is_encrypted(known)) {
        let why = "is plain text, and every configured endpoint is encrypted; configure one plain endpoint to allow it";
        return Err(format!("'{}': {why}", endpoint.url()));
    }
    // Credentials that all configured URLs share apply to the whole cluster.
    let mut own = configured.iter().map(|known| known.own_credentials());
    let first = own.next().flatten();
    let shared = first.filter(|_| own.all(|other| other == first)).cloned();
    Ok(Arc::new(Endpoint::new(endpoint.with_own_credentials(shared)).with_cluster(cluster)))
}

/// Converts a failure to find the leader into NO_LEADER_ENDPOINT. Interruptions pass through unchanged.
pub fn no_leader(error: Error) -> Error {
    if error.status().is_interruption() {
        return error;
    }
    let text = format!("no leader endpoint available: {}", error.message());
    let list = if error.list().is_empty() { vec![error] } else { error.list().to_vec() };
    Error::new(Status::NoLeaderEndpoint, text).with_list(list)
}

/// Uses at most half of the remaining time, so that unreachable endpoints cannot make the sync miss its deadline.
fn reach_timeout(context: Option<&Context>) -> Duration {
    let left = context.and_then(Context::deadline).map(|deadline| deadline.saturating_duration_since(clock::now()));
    left.map_or(MAX_REACH_TIMEOUT, |left| MAX_REACH_TIMEOUT.min(left / 2))
}

/// The member list as one member reports it.
#[derive(Debug)]
pub struct MemberList {
    /// The endpoint that returned the list.
    pub endpoint: Arc<str>,
    /// In the server's order.
    pub client_urls: Vec<String>,
    pub cluster: Option<ClusterId>,
}

impl MemberList {
    pub fn is_from_other_cluster(&self, other: &MemberList) -> bool {
        self.cluster.is_some() && other.cluster.is_some() && self.cluster != other.cluster
    }
}

impl Dispatcher {
    pub async fn member_list_at(&self, protocol: Protocol, destination: Destination) -> Result<MemberList> {
        if protocol == Protocol::V3 {
            let Answered { response: answer, endpoint, .. } =
                compat::members::list_at(&self.v3(), &destination).await?;
            // A learner refuses almost all requests.
            let members = answer.members.into_iter().filter(|member| !member.is_learner);
            let client_urls = client_urls(members.map(|member| member.client_urls), &endpoint)?;
            let cluster = answer.header.and_then(|header| ClusterId::new(header.cluster_id));
            return Ok(MemberList { endpoint, client_urls, cluster });
        }
        let answered = v2::call::run_at(&self.caller, destination, &v2::members::list_request()).await?;
        let members = match v2::members::list(&answered.response, request_info(&answered)) {
            Ok(members) => members,
            Err(error) => return Err(answered.annotate(error)),
        };
        let client_urls = client_urls(members.into_iter().map(|member| member.client_urls), &answered.endpoint)?;
        let cluster = ClusterId::from_headers(&answered.response.headers);
        Ok(MemberList { endpoint: answered.endpoint, client_urls, cluster })
    }

    /// Fetches the client URLs of the leader.
    pub async fn leader_at(&self, protocol: Protocol, destination: Destination) -> Result<Vec<String>> {
        if protocol == Protocol::V3 {
            return Ok(compat::members::leader(&self.v3(), &destination).await?.client_urls);
        }
        let answered = v2::call::run_at(&self.caller, destination, &v2::members::leader_request()).await?;
        let leader = v2::members::leader(&answered.response, request_info(&answered));
        leader.map(|leader| leader.client_urls).map_err(|error| answered.annotate(error))
    }
}

fn client_urls(members: impl Iterator<Item = Vec<String>>, endpoint: &str) -> Result<Vec<String>> {
    let urls: Vec<String> = members.flatten().take(MAX_URLS + 1).collect();
    if urls.len() <= MAX_URLS {
        return Ok(urls);
    }
    let text = format!("{endpoint} lists more than {MAX_URLS} URLs for clients, which no cluster has; is it etcd?");
    Err(Error::new(Status::TooLarge, text).at(endpoint))
}

fn request_info(answered: &Answered) -> RequestInfo<'_> {
    RequestInfo { endpoint: &answered.endpoint, effect: Effect::Read }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::common::secrets::Credentials;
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
        for (source, listed) in
            [("http://c:1", "http://a:1"), ("https://c:1", "https://a:1"), ("unix:///c", "http://a:1")]
        {
            let list = MemberList { endpoint: source.into(), ..list(&["a:1"], None) };
            let advertised = Advertised::new(&list, &configured(&[source]), &[], &Log::default()).expect("usable");
            assert_eq!(urls(&advertised.usable), [listed]);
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
        assert!(same.is_same_as(&configured(&["http://a:1", "http://b:1"])));
        assert!(!same.is_same_as(&configured(&["http://a:1"])));
        assert!(!same.is_same_as(&configured(&["http://a:1", "http://c:1"])));
    }

    #[test]
    fn an_endpoint_belongs_to_the_cluster_that_tells_it_unless_the_application_has_named_it() {
        let (known, log) = (configured(&["http://a:1"]), Log::default());
        let listed_by = |cluster: Option<ClusterId>, current: &[Arc<Endpoint>]| {
            let listed = Advertised::new(&list(&["http://a:1", "http://b:1"], cluster), &known, current, &log);
            listed.expect("usable").usable
        };
        let clusters = |listed: &[Arc<Endpoint>]| listed.iter().map(|endpoint| endpoint.cluster()).collect::<Vec<_>>();
        let (old, new) = (ClusterId::new(7), ClusterId::new(8));
        let first = listed_by(old, &[]);
        assert_eq!(clusters(&first), [None, old]);
        assert!(Arc::ptr_eq(&listed_by(old, &first)[1], &first[1]), "what is known of it is kept");
        assert_eq!(clusters(&listed_by(new, &first)), [None, new], "a cluster that was made anew in the same places");
    }

    #[test]
    fn a_list_of_members_that_no_cluster_has_makes_no_endpoints() {
        let members = |count| (0..count).map(|number| vec![format!("http://h:{number}"), "http://h".to_owned()]);
        assert_eq!(client_urls(members(500), "http://h").expect("many").len(), 1000);
        assert_eq!(client_urls(members(501), "http://h").expect_err("too many").status(), Status::TooLarge);
    }
}
