//! The servers of one endpoint, and their reports. Each address of a name is a server.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::report::Report;
use super::state::Need;
use super::verdict::Chosen;
use crate::cluster::call_log::with_configured_url;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::{ALIVE_TIMEOUT, no_answer};
use crate::common::error::Result;
use crate::common::mutex::Mutex;
use crate::net::deadline::{MAX_SHARE, MIN_RETRY_TIME};
use crate::net::pool::Pool;
use crate::rt::clock;
use crate::rt::future::join_all;

/// A silent server fails after this time, as it does for a call without a deadline.
const MAX_SILENCE: Duration = MAX_SHARE.saturating_add(ALIVE_TIMEOUT);

pub struct Servers {
    pub endpoint: Arc<Endpoint>,
    /// It counts unless the name has several addresses of one family.
    of_endpoint: Mutex<Report>,
    by_address: OnceLock<Vec<(SocketAddr, Mutex<Report>)>>,
    /// A server can have an address of each family, so only the family that answers first counts.
    counts_ipv4: OnceLock<bool>,
}

impl Servers {
    pub fn of(endpoint: Arc<Endpoint>) -> Servers {
        let of_endpoint = Mutex::new(Report::of(endpoint.shared_url()));
        Servers { endpoint, of_endpoint, by_address: OnceLock::new(), counts_ipv4: OnceLock::new() }
    }

    pub fn reports(&self) -> Vec<Report> {
        let Some(by_address) = self.by_address.get() else { return vec![self.of_endpoint.lock().clone()] };
        if let Some((address, _)) = by_address.iter().find(|(_, report)| report.lock().has_answered) {
            self.counts_ipv4.get_or_init(|| address.is_ipv4());
        }
        let counts = |address: &SocketAddr| self.counts_ipv4.get().is_none_or(|is_ipv4| *is_ipv4 == address.is_ipv4());
        by_address.iter().filter(|(address, _)| counts(address)).map(|(_, report)| report.lock().clone()).collect()
    }

    /// Whether the questions on the connection that calls will use have ended.
    pub fn has_asked_endpoint(&self) -> bool {
        self.of_endpoint.lock().is_complete
    }

    /// Whether they are all proxies that answer other requests, but not the one for the id.
    pub fn drop_the_question(&self) -> bool {
        let has_told_none = |report: &Report| report.is_complete && report.error.is_none();
        self.reports().iter().all(|report| report.has_answered && report.id.is_none() && !has_told_none(report))
    }

    /// Makes calls begin at an address of this cluster.
    pub fn prefer_member_of(&self, cluster: Chosen) {
        let mut by_address = self.by_address.get().into_iter().flatten();
        if let Some((address, _)) = by_address.find(|(_, report)| cluster.includes(&report.lock())) {
            self.endpoint.prefer(*address);
        }
    }

    /// Asks until every server has answered. `is_pinned` leaves a connection in the caller's pool for the first call.
    /// With `needs_only_count`, a single server is not asked, because there is nothing to choose.
    pub async fn ask(&self, caller: &Caller, need: Need, is_pinned: bool, needs_only_count: bool) {
        let whole = self.endpoint.for_survey(None);
        let look_up = || whole.look_up(&caller.cluster.connector);
        let addresses = self.repeat(caller, &self.of_endpoint, look_up).await;
        let ipv4_count = addresses.iter().filter(|address| address.is_ipv4()).count();
        let has_one_server = ipv4_count <= 1 && addresses.len() - ipv4_count <= 1;
        if has_one_server && needs_only_count {
            let mut report = self.of_endpoint.lock();
            *report = Report { is_complete: true, has_answered: true, ..Report::of(&report.url) };
            return;
        }
        let apart = || Caller { pool: Pool::separate(), ..caller.clone() };
        let mut asking = Vec::new();
        if is_pinned {
            asking.push(self.ask_server(caller.clone(), need, whole, &self.of_endpoint));
        } else if has_one_server {
            asking.push(self.ask_server(apart(), need, whole, &self.of_endpoint));
        }
        if !has_one_server {
            let unasked = |address: SocketAddr| (address, Mutex::new(Report::of(self.endpoint.shared_url())));
            for (address, report) in self.by_address.get_or_init(|| addresses.into_iter().map(unasked).collect()) {
                asking.push(self.ask_server(apart(), need, self.endpoint.for_survey(Some(*address)), report));
            }
        }
        join_all(asking).await;
    }

    async fn ask_server(&self, caller: Caller, need: Need, server: Endpoint, report: &Mutex<Report>) {
        self.repeat(&caller, report, || caller.cluster.probe.fill_report(&caller, &server, need, report)).await;
        report.lock().is_complete = true;
    }

    /// A server that has failed may be back before the silent ones have had their time.
    async fn repeat<T, F: Future<Output = Result<T>>>(
        &self,
        caller: &Caller,
        report: &Mutex<Report>,
        ask: impl Fn() -> F,
    ) -> T {
        let limit = MAX_SILENCE.saturating_add(caller.config().header_timeout.unwrap_or_default());
        loop {
            match clock::timeout(limit, ask()).await.unwrap_or_else(|_| Err(no_answer(&self.endpoint, limit))) {
                Ok(answer) => return answer,
                Err(error) => {
                    let mut report = report.lock();
                    report.error = Some(with_configured_url(error, &self.endpoint));
                    report.is_complete = true;
                }
            }
            clock::sleep(MIN_RETRY_TIME).await;
        }
    }
}
