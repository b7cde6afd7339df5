//! Refuses a request that its server is too old for. Such a server skips the fields that it does not know, and then
//! does something else than it was asked, or crashes. Only a request that needs a feature asks for the version.

use std::sync::Arc;
use std::time::Duration;

use super::Api;
use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::refusal_code::RefusalCode;
use super::wire::messages::{StatusRequest, StatusResponse};
use super::wire::method;
use crate::cluster::attempt::Failed;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::ALIVE_TIMEOUT;
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::net::url::Origin;
use crate::rt::{self, clock};
use crate::types::maintenance::Release;

/// After this time, a server that has lacked a feature may have been upgraded or removed.
const RECHECK_AFTER: Duration = Duration::from_secs(60);

/// What came after etcd 3.1, in the order of its arrival.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Feature {
    IgnoreValueOrLease,
    LeaseComparison,
    RangeComparison,
    NestedTransaction,
    KeysOverV3,
    /// The server checks the permissions of the operations in a nested transaction.
    NestedPermissions,
}

impl Feature {
    /// `release` is None if the server does not tell it.
    fn is_in(self, release: Option<Release>) -> bool {
        match (self, release) {
            // Every etcd that lacks one of the others tells its version to any user.
            (_, None) => self != Feature::NestedPermissions,
            (Feature::NestedPermissions, Some(Release(numbers))) => {
                !matches!(numbers, [..=2, ..] | [3, ..=3, _] | [3, 4, ..42] | [3, 5, ..28] | [3, 6, ..9])
            }
            (Feature::IgnoreValueOrLease, Some(release)) => release >= Release([3, 2, 0]),
            (_, Some(release)) => release >= Release([3, 3, 0]),
        }
    }

    fn since(self) -> &'static str {
        match self {
            Feature::IgnoreValueOrLease => "3.2",
            Feature::NestedPermissions => "3.4.42, 3.5.28, 3.6.9",
            _ => "3.3",
        }
    }

    fn describe(self) -> &'static str {
        match self {
            Feature::IgnoreValueOrLease => "a put that keeps the value or the lease",
            Feature::LeaseComparison => "a comparison of a lease",
            Feature::RangeComparison => "a comparison of a range, as in a try for a lock or in a fence,",
            Feature::NestedTransaction => "a nested transaction, as in a fenced write with a condition,",
            Feature::KeysOverV3 => "this write of the keys API, over v3,",
            Feature::NestedPermissions => "a batch of transactions",
        }
    }
}

/// The release that each server has reported last.
#[derive(Debug, Default)]
pub struct Releases(Mutex<Vec<Report>>);

#[derive(Debug)]
struct Report {
    server: Arc<Origin>,
    /// None if it does not tell.
    release: Option<Release>,
    /// When it was last asked, as an uptime.
    asked_at: Duration,
}

impl Releases {
    /// Whether the server is known to have the feature.
    pub fn has(&self, origin: &Arc<Origin>, feature: Feature) -> bool {
        self.get(origin).is_some_and(|release| feature.is_in(release))
    }

    fn get(&self, origin: &Arc<Origin>) -> Option<Option<Release>> {
        self.0.lock().iter().find(|report| report.server == *origin).map(|report| report.release)
    }

    fn record(&self, origin: &Arc<Origin>, release: Option<Release>) {
        /// Only a client whose endpoints keep changing gets this far.
        const MAX_SERVERS: usize = 64;
        let mut list = self.0.lock();
        list.retain(|report| report.server != *origin);
        list.truncate(MAX_SERVERS - 1);
        list.insert(0, Report { server: origin.clone(), release, asked_at: clock::uptime() });
    }
}

impl Api {
    /// Whether a server has lacked the feature when it last answered. Every member applies a write, so one that no call
    /// goes to still counts. It is asked again from time to time, and forgotten if it is no longer an endpoint.
    pub fn is_missing_somewhere(&self, feature: Feature) -> bool {
        let mut reports = self.state.releases.0.lock();
        reports.retain_mut(|report| {
            if feature.is_in(report.release) || clock::uptime() < report.asked_at + RECHECK_AFTER {
                return true;
            }
            report.asked_at = clock::uptime();
            let endpoints = self.cluster().ring.current();
            let endpoint = endpoints.list().iter().find(|endpoint| *endpoint.origin() == report.server);
            endpoint.inspect(|&endpoint| self.start_asking_for_release(endpoint.clone())).is_some()
        });
        reports.iter().any(|report| !feature.is_in(report.release))
    }

    /// No call waits for the answer, because the server may be down.
    #[cold]
    fn start_asking_for_release(&self, endpoint: Arc<Endpoint>) {
        let api = self.with_caller(self.caller.unbounded());
        rt::spawn(self.cluster().poison.guard(async move {
            let (endpoint, credentials) = (&*endpoint, api.cluster().credentials_at(&endpoint));
            let (budget, progress) = (&Budget::for_one_member(ALIVE_TIMEOUT), &Progress::default());
            let attempt = EndpointAttempt { api: &api, endpoint, credentials: credentials.as_ref(), budget, progress };
            drop(clock::timeout(ALIVE_TIMEOUT, attempt.ask_for_release()).await);
        }));
    }
}

impl EndpointAttempt<'_> {
    /// Fails if the server lacks the feature. One that was too old is asked again, because it may have been upgraded.
    pub async fn require(&self, feature: Feature) -> Result<()> {
        if self.api.state.releases.has(self.endpoint.origin(), feature) {
            return Ok(());
        }
        let release = self.ask_for_release().await?;
        if feature.is_in(release) {
            return Ok(());
        }
        let found = release.map_or("does not tell its release".to_owned(), |release| format!("is etcd {release}"));
        let (what, since, url) = (feature.describe(), feature.since(), self.endpoint.url());
        let text = format!("{what} needs etcd {since} or newer, and {url} {found}; nothing was changed; upgrade etcd");
        Err(Error::new(Status::Unsupported, text).at(url).into())
    }

    /// Fails if the server can crash when a transaction of gets is cancelled or times out, as etcd 3.5.0 to 3.5.6 do.
    pub async fn require_safe_cancellation(&self) -> Result<()> {
        let crashes = |release: &Release| matches!(release.0, [3, 5, ..7]);
        if self.api.state.releases.get(self.endpoint.origin()).is_some_and(|known| !known.as_ref().is_some_and(crashes))
        {
            return Ok(());
        }
        let Some(release) = Box::pin(self.ask_for_release()).await?.filter(crashes) else { return Ok(()) };
        let url = self.endpoint.url();
        let text =
            format!("{url} is etcd {release}, which a cancelled transaction can crash; upgrade it to 3.5.7 or newer");
        Err(AttemptError::Failed(Failed::Final(Error::new(Status::Unsupported, text).at(url))))
    }

    /// Whether the server is known to check the permissions of the operations in a nested transaction.
    pub async fn checks_nested_permissions(&self) -> Result<bool> {
        Ok(Feature::NestedPermissions.is_in(self.release().await?))
    }

    /// Like `ask_for_release`, but asks only once.
    pub async fn release(&self) -> Result<Option<Release>> {
        match self.api.state.releases.get(self.endpoint.origin()) {
            Some(release) => Ok(release),
            None => self.ask_for_release().await,
        }
    }

    /// Asks the server for its release, and remembers it. None if it does not tell: newer servers may want the role
    /// root for that, and the method may be missing or barred.
    pub async fn ask_for_release(&self) -> Result<Option<Release>> {
        let release = match self.send_auxiliary::<StatusResponse>(method::STATUS, &StatusRequest {}).await {
            Ok(status) => Release::parse(&status.version),
            Err(AttemptError::Refused(refusal)) if RefusalCode::PermissionDenied.is(&refusal) => None,
            Err(attempt_error) if attempt_error.is_method_barred() => None,
            Err(attempt_error) => return Err(attempt_error),
        };
        self.api.state.releases.record(self.endpoint.origin(), release);
        Ok(release)
    }
}
