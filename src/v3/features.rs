//! Refuses a request that its server is too old for. Such a server skips the fields that it does not know, and then
//! does something else than it was asked, or crashes. Only a request that needs a feature asks for the version.

use std::sync::Arc;

use super::Api;
use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::refusal_code::RefusalCode;
use super::wire::messages::{StatusRequest, StatusResponse};
use super::wire::method;
use crate::cluster::attempt::Failed;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::grpc::channel::Channel;
use crate::types::maintenance::Release;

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

impl Api {
    /// See `Caller::is_any_member_too_old`.
    pub fn is_missing_somewhere(&self, feature: Feature) -> bool {
        self.caller.is_any_member_too_old(&|release| feature.is_in(release))
    }

    /// Whether calls may be nested in one transaction. A member that does not check their permissions would apply what
    /// the others refuse, so a client with a user first needs the word of all members.
    pub fn may_nest_calls(&self) -> bool {
        if self.has_user() {
            return self.caller.are_all_members_new_enough(&|release| Feature::NestedPermissions.is_in(release));
        }
        !self.is_missing_somewhere(Feature::NestedPermissions)
    }
}

impl EndpointAttempt<'_> {
    /// Fails if the server lacks the feature. One that was too old is asked again, because it may have been upgraded.
    pub async fn require(&self, feature: Feature) -> Result<()> {
        if self.known_release().is_some_and(|release| feature.is_in(release)) {
            return Ok(());
        }
        let release = self.ask_for_release().await?;
        if feature.is_in(release) {
            return Ok(());
        }
        let found = release.map_or("does not tell its release".to_owned(), |release| format!("is etcd {release}"));
        let what = feature.describe();
        let since = feature.since();
        let url = self.endpoint.url();
        let text = format!("{what} needs etcd {since} or newer, and {url} {found}; nothing was changed; upgrade etcd");
        Err(Error::new(Status::Unsupported, text).at(url).into())
    }

    /// Fails if the server can crash when a transaction of gets is cancelled or times out, as etcd 3.5.0 to 3.5.6 do.
    pub async fn require_safe_cancellation(&self) -> Result<()> {
        let crashes = |release: &Release| matches!(release.0, [3, 5, ..7]);
        if self.known_release().is_some_and(|known| !known.as_ref().is_some_and(crashes)) {
            return Ok(());
        }
        let Some(release) = Box::pin(self.ask_for_release()).await?.filter(crashes) else { return Ok(()) };
        let url = self.endpoint.url();
        let text =
            format!("{url} is etcd {release}, which a cancelled transaction can crash; upgrade it to 3.5.7 or newer");
        Err(AttemptError::Failed(Failed::Final(Error::new(Status::Unsupported, text).at(url))))
    }

    /// None if the server has not been asked on the open connection, and Some(None) if it does not tell.
    fn known_release(&self) -> Option<Option<Release>> {
        *self.open_channel()?.release.lock()
    }

    fn open_channel(&self) -> Option<Arc<Channel>> {
        self.api.caller.pool.channels().find_busy(self.endpoint.origin())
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
        if let Some(channel) = self.open_channel() {
            *channel.release.lock() = Some(release);
        }
        self.api.cluster().releases.record(self.endpoint.origin(), release);
        Ok(release)
    }
}
