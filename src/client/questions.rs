//! The questions of the survey to one server, over HTTP/1.1 and gRPC at once. None carries credentials or needs a
//! permission. Only what etcd itself says is written into the report, and not what a proxy says in its place.

use std::pin::pin;

use crate::cluster::attempt::Failed;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::explain_missing_grpc;
use crate::cluster::membership::report::Report;
use crate::cluster::membership::state::Need;
use crate::cluster::membership::verdict::FIRST_WITHOUT_V2;
use crate::cluster::probe::may_be_grpc_only;
use crate::cluster::retry::is_transient;
use crate::common::error::{Effect, Error, Finding, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::cluster_id::{ClusterId, Reported};
use crate::net::deadline::Budget;
use crate::net::exchange::{timeout, within};
use crate::net::grpc::channel::Sharing;
use crate::net::grpc::error::ConnectionError;
use crate::net::message::{Failure, HttpResponse, Request};
use crate::net::pool::Pool;
use crate::rt::clock;
use crate::rt::future::{First, first, join};
use crate::types::maintenance::Release;
use crate::v2::failure::RequestInfo;
use crate::{v2, v3};

const MAX_REPEATS: usize = 2;

pub struct Questions<'a> {
    pub caller: &'a Caller,
    pub server: &'a Endpoint,
    pub report: &'a Mutex<Report>,
}

impl Questions<'_> {
    /// Fails unless the server has told all that is needed.
    pub async fn ask(&self, need: Need) -> Result<()> {
        let mut result = self.ask_once(need).await;
        for _ in 0..MAX_REPEATS {
            if !result.as_ref().is_err_and(|error| self.may_have_met_dead_backend(error)) {
                break;
            }
            result = self.ask_once(need).await;
        }
        result
    }

    /// A balancer without health checks leads some connections to a member that is down, while others get answers.
    fn may_have_met_dead_backend(&self, error: &Error) -> bool {
        let report = self.report.lock();
        let has_fact = report.serves_v3 || report.serves_v2.is_some() || report.release.is_some();
        has_fact && matches!(error.status(), Status::Io | Status::HttpStatus | Status::NoLeader)
    }

    async fn ask_once(&self, need: Need) -> Result<()> {
        match (need, self.caller.cluster.membership.protocol()) {
            (Need::Cluster, _) => self.ask_over_grpc().await,
            (Need::Protocol, Protocol::V2) => self.ask_for_v2().await,
            (Need::Protocol, Protocol::Auto | Protocol::V3) => self.ask_for_both().await,
        }
    }

    async fn ask_for_v2(&self) -> Result<()> {
        let asking_for_release = async {
            let has_response = self.ask_for_release().await.is_ok();
            // A proxy may pass on only the keys, and drop the other question.
            let mut report = self.report.lock();
            report.has_answered |= has_response && report.release.is_none();
        };
        let (listed, ()) = join(self.ask_for_members(), asking_for_release).await;
        if self.report.lock().release >= Some(FIRST_WITHOUT_V2) {
            return self.ask_over_grpc().await;
        }
        // The verdict holds for native calls too, and a server without v2 tells its id only over gRPC.
        if self.report.lock().serves_v2 == Some(false) {
            _ = self.ask_on_new_channel().await;
        }
        let is_answer = |error: &Error| matches!(error.status(), Status::ApiNotServed | Status::InvalidResponse);
        match listed {
            Err(error) if !is_answer(&error) => Err(error),
            _ => {
                self.report.lock().has_answered = true;
                Ok(())
            }
        }
    }

    async fn ask_for_both(&self) -> Result<()> {
        let mut over_http = pin!(join(self.ask_for_members(), self.ask_for_release()));
        let mut over_grpc = pin!(self.ask_on_new_channel());
        let (listed, grpc_result) = match first(over_http.as_mut(), over_grpc.as_mut()).await {
            First::Left((Ok(()), _)) => return Ok(()),
            First::Left((listed, _)) => {
                self.report.lock().error = listed.clone().err();
                (listed, over_grpc.await)
            }
            First::Right(grpc_result) => (over_http.await.0, grpc_result),
        };
        let Err(http_error) = listed else { return Ok(()) };
        let grpc_result = self.explained(grpc_result).await;
        let is_grpc_only = grpc_result.is_ok() && self.is_port_for_grpc_alone(&http_error).await;
        let mut report = self.report.lock();
        if http_error.finding() == Some(Finding::PeerPort) {
            *report = Report::of(&report.url);
            return Err(http_error);
        }
        if is_grpc_only {
            report.serves_v2 = Some(false);
        }
        match (report.serves_v2, grpc_result) {
            (Some(_), Ok(())) => Ok(()),
            (Some(_), Err(grpc_error)) => Err(neither_api_served(&http_error, grpc_error)),
            (None, _) => Err(with_protocol_advice(http_error)),
        }
    }

    /// Such a port cuts HTTP/1.1, but so does a balancer that meets a dead member. Only the handshake tells them apart.
    async fn is_port_for_grpc_alone(&self, http_error: &Error) -> bool {
        let target = self.server.request_target(String::new());
        let connector = &self.caller.cluster.connector;
        http_error.finding() == Some(Finding::AlpnRejected)
            || (http_error.status() == Status::Io
                && connector.speaks_only_http2(&target.origin, target.addresses.as_ref()).await)
    }

    /// Only an answer with an id shows that v2 is served.
    async fn ask_for_members(&self) -> Result<()> {
        let sent = self.send(self.caller, v2::members::list_request()).await;
        let mut report = self.report.lock();
        if sent.as_ref().is_err_and(|error| error.status() == Status::ApiNotServed) {
            report.serves_v2 = Some(false);
        }
        let response = sent?;
        let url = self.server.url();
        let Some(id) = ClusterId::from_headers(&response.headers) else {
            let status = response.http_status;
            let text =
                format!("{url} answered {} with HTTP {status} and no cluster id, unlike etcd", v2::members::PATH);
            return Err(Error::new(Status::InvalidResponse, text).at(url).with_http_status(status));
        };
        let members = v2::members::list(&response, RequestInfo { endpoint: url, effect: Effect::Read });
        report.has_several_members = members.ok().map(|members| members.len() > 1);
        report.id = Some(id);
        report.has_answered = true;
        report.serves_v2 = Some(true);
        Ok(())
    }

    async fn ask_for_release(&self) -> Result<()> {
        // A repeat with as many requests would meet the same members of a balancer that takes them in turn.
        if self.report.lock().release.is_some() {
            return Ok(());
        }
        // The caller's pool is to keep only a connection whose cluster is known.
        let apart = Caller { pool: Pool::separate(), ..self.caller.clone() };
        let response = self.send(&apart, Request::get(v2::monitoring::VERSION_PATH)).await?;
        let version = v2::monitoring::decode_version(&response, self.server.url());
        self.report.lock().release = version.ok().and_then(|version| Release::parse(&version.server));
        Ok(())
    }

    async fn send(&self, caller: &Caller, request: Request) -> Result<HttpResponse> {
        let request = Request { is_uncached: true, ..request };
        v2::call::send_anonymously(caller, self.server, &request, &self.budget()).await
    }

    /// The header timeout ends a round of the survey, and no question.
    fn budget(&self) -> Budget {
        Budget { connect_timeout: self.caller.config().connect_timeout, may_resend: true, ..Budget::default() }
    }

    async fn ask_over_grpc(&self) -> Result<()> {
        self.explained(self.ask_on_new_channel().await).await
    }

    /// Finding out why gRPC has failed can take further requests.
    async fn explained(&self, grpc_result: Result<()>) -> Result<()> {
        v3::require_no_path(self.server)?;
        let Err(error) = grpc_result else { return Ok(()) };
        let failure =
            self.caller.cluster.connector.explain_failure(Failure::NotSent(error), self.server.origin()).await;
        let failed = Failed::classify(failure, Effect::Read);
        Err(explain_missing_grpc(self.caller, self.server, &Budget::default(), failed).await.into_error())
    }

    /// An open channel may be silent.
    async fn ask_on_new_channel(&self) -> Result<()> {
        v3::require_no_path(self.server)?;
        let sender = self.caller.sender();
        let target = self.server.request_target(String::new());
        let started = clock::now();
        let connecting =
            within(self.budget().connect_limit(started, started), sender.connect_grpc(&target, Sharing::Calls));
        let channel = connecting.await.map_err(|limit| timeout(&target, limit, started, "connecting"))??;
        let asking_for_id = async {
            let reported = match v3::probes::fetch_cluster_id(channel.clone()).await {
                // A proxy may bar watches.
                Err(ConnectionError::HttpStatus(403)) => Reported::Nothing,
                result => result.map_err(|error| sender.explain_grpc_error(error, &target, "before the answer"))?,
            };
            if !matches!(reported, Reported::NotYet(_)) {
                channel.mark_checked(reported.id());
            }
            sender.pool.channels().add(&target.origin, false, channel.clone());
            let mut report = self.report.lock();
            report.serves_v3 = true;
            if let Reported::NotYet(refusal) = reported {
                let failure = v3::refusal::failure(refusal, self.server);
                return Err(v3::refusal::numbered_failure(failure, self.server, Status::Api));
            }
            report.id = report.id.or(reported.id());
            report.has_answered = true;
            Ok(())
        };
        let count_members = async || {
            let has_several = v3::probes::has_several_members(channel.clone()).await?;
            self.report.lock().has_several_members.get_or_insert(has_several);
            Some(())
        };
        // A server may take only one call at a time.
        if channel.max_streams() > 1 {
            return join(asking_for_id, count_members()).await.0;
        }
        asking_for_id.await?;
        count_members().await;
        Ok(())
    }
}

fn with_protocol_advice(error: Error) -> Error {
    if error.status() != Status::InvalidResponse && !may_be_grpc_only(&error) {
        return error;
    }
    let advice =
        "behind a proxy that passes on only a part of etcd's requests, choose v2 or v3 with «etcd_config_set_protocol»";
    error.with_message(format!("{}; {advice}", error.message()))
}

/// Passes an outage through. Otherwise reports the missing v2 API first, as the more useful fact.
fn neither_api_served(not_served: &Error, error: Error) -> Error {
    if is_transient(&error) {
        return error;
    }
    not_served.with_message(format!("{}; and v3 cannot be reached either: {}", not_served.message(), error.message()))
}
