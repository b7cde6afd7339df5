//! The version, health and statistics of members.

use std::sync::Arc;

use super::dispatcher::Dispatcher;
use super::sync::no_leader;
use crate::cluster::call::Answered;
use crate::cluster::caller::{Boxed, Destination};
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::membership::state::Need;
use crate::cluster::probe::may_be_grpc_only;
use crate::cluster::selection::Endpoints;
use crate::cluster::unavailable::unwrap_single_error;
use crate::common::error::{Error, Finding, Result};
use crate::common::redacted_url;
use crate::common::status::Status;
use crate::net::url::Url;
use crate::types::maintenance::ServerVersion;
use crate::types::value::Value;
use crate::v2::monitoring::StatsKind;
use crate::v3::procedure::Procedure;
use crate::{v2, v3};

impl Dispatcher {
    /// Fetches the versions of the responding server and of its cluster.
    pub async fn version(self) -> Result<ServerVersion> {
        let need = if self.protocol() == Protocol::V2 { Need::Protocol } else { Need::Cluster };
        let dispatcher = self.after_survey(need).await?;
        let error = match v2::call::run(&dispatcher.caller, v2::monitoring::version_request()).await {
            Ok(answered) => match v2::monitoring::decode_version(&answered.response, &answered.endpoint) {
                Ok(version) => return Ok(version),
                Err(error) => answered.annotate(error),
            },
            Err(error) => error,
        };
        dispatcher.fall_back_to_grpc(error, &dispatcher.caller.all_endpoints(), &v3::probes::Version).await?.try_into()
    }

    /// Checks the health of `endpoint`, or of the first endpoint that responds if it is None.
    pub async fn health(self, endpoint: Option<String>) -> Result<bool> {
        let named = endpoint.map(|url| self.single_destination(&url)).transpose()?;
        let is_single = named.is_some();
        let is_endpoint = named.as_ref().is_none_or(|named| named.with_credentials);
        let dispatcher = if is_endpoint { self.after_survey_of_others().await? } else { self.with_shared_deadline() };
        let destination = named.unwrap_or_else(|| dispatcher.caller.all_endpoints());
        let result = match dispatcher.cluster().membership.facts().health_may_crash_member {
            true => dispatcher.v3().run_at(&destination, &v3::probes::Health).await.map(|answered| answered.response),
            false => match v2::call::run_at(&dispatcher.caller, destination.clone(), &v2::monitoring::health_request())
                .await
            {
                Ok(answered) if dispatcher.is_refusal_of_proxy(&answered).await => {
                    let at_proxy = dispatcher.single_destination(&answered.endpoint)?;
                    dispatcher.v3().run_at(&at_proxy, &v3::probes::Health).await.map(|answered| answered.response)
                }
                Ok(answered) => return v2::monitoring::decode_health(&answered),
                Err(error) => dispatcher.fall_back_to_grpc(error, &destination, &v3::probes::Health).await,
            },
        };
        match result {
            Ok(value) => value.try_into(),
            Err(error) if is_single => Err(unwrap_single_error(error)),
            Err(error) => Err(error),
        }
    }

    /// `grpc-proxy` answers `/health` by a read without a login, and so calls every cluster with passwords unhealthy. Unlike
    /// etcd, it has no `/version`.
    async fn is_refusal_of_proxy(&self, answered: &Answered) -> bool {
        if !v2::monitoring::is_unhealthy(&answered.response) || self.protocol() == Protocol::V2 || !self.v3().has_user()
        {
            return false;
        }
        let Ok(server) = self.single_destination(&answered.endpoint) else { return false };
        match v2::call::run_at(&self.caller, server, &v2::monitoring::version_request()).await {
            Ok(version) => version.response.http_status == 404,
            Err(error) => error.http_status() == 404,
        }
    }

    /// For a call that asks a server about itself, and so works without a verdict too.
    async fn after_survey(self, need: Need) -> Result<Dispatcher> {
        let Dispatcher { caller, state } = self.with_shared_deadline();
        caller.wait_for_survey(need).await?;
        Ok(Dispatcher { caller: caller.without_verdict(), state })
    }

    /// Finds out whether `/health` would crash another server. A client with one server knows no other.
    async fn after_survey_of_others(self) -> Result<Dispatcher> {
        if !self.cluster().ring.has_one_endpoint() {
            return self.after_survey(Need::Protocol).await;
        }
        let dispatcher = self.after_survey(Need::Cluster).await?;
        let has_one_address = dispatcher.cluster().ring.current().pinned().is_none_or(|only| only.address_count() <= 1);
        if has_one_address { Ok(dispatcher) } else { dispatcher.after_survey(Need::Protocol).await }
    }

    /// Retries over gRPC if the server may speak another protocol, or lacks the HTTP path. For example, etcd's grpc-proxy
    /// reports its version only over gRPC.
    async fn fall_back_to_grpc(&self, error: Error, at: &Destination, procedure: &dyn Procedure) -> Result<Value> {
        let speaks_something_else = |status| matches!(status, Status::InvalidResponse | Status::ApiNotServed);
        let may_serve_grpc = |error: &Error| {
            speaks_something_else(error.status()) && matches!(error.http_status(), 0 | 404 | 415)
                || error.finding() == Some(Finding::AlpnRejected)
        };
        let mut errors = std::iter::once(&error).chain(error.list());
        let is_worth_a_try = errors.any(may_serve_grpc) || may_be_grpc_only(&error);
        if self.cluster().membership.protocol() == Protocol::V2 || !is_worth_a_try {
            return Err(error);
        }
        self.v3().run_at(at, procedure).await.map(|answered| answered.response).map_err(|_| error)
    }

    /// A destination with just this URL. It gets the client's credentials only if it is one of the client's endpoints.
    pub(super) fn single_destination(&self, url: &str) -> Result<Destination> {
        let mut given = self.cluster().config.endpoints_from("endpoint", url)?;
        let (Some(parsed), true) = (given.pop(), given.is_empty()) else {
            return Err(Error::invalid_argument("endpoint", "names several; one is asked"));
        };
        let current = self.cluster().ring.current();
        let known = current.list().iter().find(|known| known.is_same_endpoint(&parsed)).cloned();
        let with_credentials = known.is_some();
        let endpoint = known.unwrap_or(parsed).for_any_cluster();
        // An address from a sync is checked only so that no other cluster sees the credentials.
        let cluster = endpoint.cluster().filter(|_| self.cluster().credentials_at(&endpoint).is_some());
        let endpoints = Endpoints::in_order(vec![Arc::new(endpoint.with_cluster(cluster))], Vec::new());
        Ok(Destination { endpoints: Arc::new(endpoints), with_credentials })
    }

    /// Fetches the JSON of `/v2/stats`.
    pub async fn stats(self, kind: String) -> Result<String> {
        let kind = StatsKind::parse(&kind).ok_or_else(|| {
            Error::invalid_argument("kind", format_args!("'{kind}' is none of \"self\", \"store\" and \"leader\""))
        })?;
        let state = self.state.clone();
        let v2 = |caller| -> Boxed<String> { Box::pin(Dispatcher { caller, state }.stats_over_v2(kind)) };
        self.dispatch(v2, |_| Box::pin(async { Err(stats_unsupported()) })).await
    }

    async fn stats_over_v2(self, kind: StatsKind) -> Result<String> {
        let dispatcher = self.with_shared_deadline();
        let mut answered = v2::call::run(&dispatcher.caller, v2::monitoring::stats_request(kind)).await?;
        if v2::monitoring::is_not_leader(kind, &answered) {
            let destination = dispatcher.leader_destination().await?;
            answered = v2::call::run_at(&dispatcher.caller, destination, &v2::monitoring::stats_request(kind)).await?;
            if v2::monitoring::is_not_leader(kind, &answered) {
                let text = format!("{} is not the leader any more; try again", answered.endpoint);
                return Err(no_leader(Error::new(Status::NoLeader, text).at(&answered.endpoint)));
            }
        }
        v2::monitoring::decode_stats(&answered).map_err(|error| answered.annotate(error))
    }

    /// Finds the client's endpoints that belong to the leader.
    async fn leader_destination(&self) -> Result<Destination> {
        let urls = self.leader_at(Protocol::V2, self.caller.all_endpoints()).await.map_err(no_leader)?;
        let leader_urls: Vec<Url> = urls.iter().filter_map(|url| Url::parse(url).ok()).collect();
        let current = self.cluster().ring.current();
        let is_leader = |endpoint: &&Arc<Endpoint>| leader_urls.iter().any(|url| url.is_same_endpoint(endpoint));
        let found: Vec<_> = current.list().iter().filter(is_leader).cloned().collect();
        if found.is_empty() {
            let text = format!(
                "only the leader has these statistics, and its client URLs ({}) are not among the endpoints; sync or add them",
                redacted_url::list(&urls)
            );
            return Err(no_leader(Error::new(Status::NoEndpoints, text)));
        }
        Ok(Destination { endpoints: Arc::new(Endpoints::in_order(found, Vec::new())), with_credentials: true })
    }
}

fn stats_unsupported() -> Error {
    let text =
        "etcd has these statistics with its v2 API alone, which this cluster does not serve; its /metrics have more";
    Error::new(Status::Unsupported, text)
}
