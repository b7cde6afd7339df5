//! A login on etcd v3. A user name and password are exchanged for a token, which is sent with each request until the
//! server rejects it. `logins.rs` shares it among all calls, streams and tasks of a client, and `login_exchange.rs`
//! asks for it.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use http::HeaderValue;

use super::refusal_code::RefusalCode;
use crate::common::silence::Silence;
use crate::net::cluster_id::ClusterId;
use crate::net::grpc::status::Refusal;

/// A response within this time shows that etcd is not busy. It allows for a round trip between continents.
pub(super) const QUICK_RESPONSE: Duration = Duration::from_millis(500);

/// The result of a login.
#[derive(Debug, Default)]
pub struct Login {
    /// None if auth is disabled.
    pub token: Option<HeaderValue>,
    /// When etcd said that auth is disabled.
    pub disabled_at: Option<Instant>,
    /// The application gave the token, so no login can replace it.
    pub is_given: bool,
    /// The entry of the Raft log that the token names. A JSON web token names none.
    pub log_index: Option<u64>,
    /// A cluster that was slow to give the token is busy, so until then its silence says nothing about the token.
    pub trusted_until: Option<Instant>,
    /// Whether a quick response has ended that trust. The login may have been slow only because of an outage.
    pub has_had_quick_response: AtomicBool,
    /// The client's cluster at that time. The trust does not pass to another.
    pub cluster: Option<ClusterId>,
    /// How long requests with this token have gone without a response.
    pub silence: Silence,
    /// Whether a member has rejected it for a probe or a watch. These then do without it, or get another. Calls still try
    /// it, because their member may know the token while no quorum gives a new one.
    pub is_rejected: AtomicBool,
}

impl Login {
    pub fn token(&self) -> Option<&HeaderValue> {
        self.token.as_ref()
    }

    /// The cluster whose log the token refers to. A JSON web token can hold in another cluster too.
    pub fn cluster_of_log_index(&self) -> Option<ClusterId> {
        self.log_index.and(self.cluster)
    }

    /// Records that a request or a stream with the token was answered after this time.
    pub fn on_response(&self, took: Duration) {
        self.silence.end();
        self.end_trust_if_quick(took);
    }

    pub fn end_trust_if_quick(&self, took: Duration) {
        // Read first, so that the threads of a client do not all write to one cache line.
        if took < QUICK_RESPONSE && !self.has_had_quick_response.load(Ordering::Relaxed) {
            self.has_had_quick_response.store(true, Ordering::Relaxed);
        }
    }

    /// Whether a busy cluster explains that requests with the token get no response.
    pub fn is_trusted(&self, now: Instant, cluster: Option<ClusterId>) -> bool {
        self.trusted_until.is_some_and(|until| now < until)
            && self.cluster == cluster
            && !self.has_had_quick_response.load(Ordering::Relaxed)
    }

    pub fn is_rejected(&self) -> bool {
        self.is_rejected.load(Ordering::Relaxed)
    }

    pub fn set_rejected(&self) {
        self.is_rejected.store(true, Ordering::Relaxed);
    }

    pub fn on_refused_probe(&self, refusal: &Refusal) {
        self.is_rejected.fetch_or(RefusalCode::InvalidAuthToken.is_from_etcd(refusal), Ordering::Relaxed);
    }

    /// Whether a new login may resolve the refusal. If so, the refused request had no effect.
    pub fn is_outdated(&self, refusal: &Refusal) -> bool {
        match RefusalCode::of(refusal) {
            _ if self.is_given => false,
            Some(RefusalCode::InvalidAuthToken | RefusalCode::AuthOldRevision) => true,
            // Auth was enabled after the login. With a client certificate, the request may have run as another user.
            Some(RefusalCode::PermissionDenied | RefusalCode::UserEmpty) => self.token.is_none(),
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::grpc::status::Code;

    fn refusal(code: Code, message: &str) -> Refusal {
        Refusal::new(code, &format!("etcdserver: {message}"))
    }

    #[test]
    fn another_login_is_tried_where_it_can_help() {
        let [without_token, with_token] =
            [None, Some(HeaderValue::from_static("token"))].map(|token| Login { token, ..Login::default() });
        for (code, message, helps_without, helps_with) in [
            (Code::UNAUTHENTICATED, "invalid auth token", true, true),
            (Code::INVALID_ARGUMENT, "revision of auth store is old", true, true),
            (Code::INVALID_ARGUMENT, "user name is empty", true, false),
            (Code::PERMISSION_DENIED, "permission denied", true, false),
            (Code::INVALID_ARGUMENT, "authentication failed, invalid user ID or password", false, false),
            (Code::FAILED_PRECONDITION, "user name not found", false, false),
        ] {
            let refusal = refusal(code, message);
            let helps = (without_token.is_outdated(&refusal), with_token.is_outdated(&refusal));
            assert_eq!(helps, (helps_without, helps_with), "{message}");
        }
    }
}
