//! Login on etcd v3. A user name and password are exchanged for a token, which is sent with each request until the
//! server rejects it. All calls, streams and tasks of a client share one login.
//!
//! Main types: `Login` (a token), `Logins` (what a client knows about its users) and `Exchange` (a login on its way).
//!
//! Start reading at `waiting.rs`, where `EndpointSession::login` returns a token or waits for one. `exchange.rs` sends
//! the request, in a task that can outlast its callers, and `users.rs` decides when another is sent. `held.rs` notices
//! the token of a former cluster, which etcd never rejects.

mod exchange;
mod held;
mod users;
mod waiting;

use std::time::Instant;

use http::HeaderValue;

pub use self::held::held_refusal;
pub use self::users::Logins;
use crate::common::silence::Silence;
use crate::net::grpc::status::{Code, Refusal};

/// The result of a login.
#[derive(Debug, Default)]
pub struct Login {
    /// None if auth is disabled.
    token: Option<HeaderValue>,
    /// The entry of the Raft log that the token names. A JSON web token names none.
    log_index: Option<u64>,
    /// A cluster that was slow to give the token is busy, so until then its silence says nothing about the token.
    trusted_until: Option<Instant>,
    /// Whoever gets a response to a request with the token ends it.
    pub silence: Silence,
}

impl Login {
    pub fn token(&self) -> Option<&HeaderValue> {
        self.token.as_ref()
    }

    /// Whether a new login may resolve the refusal. If so, the refused request had no effect.
    pub fn is_outdated(&self, refusal: &Refusal) -> bool {
        let contains = |part: &str| refusal.message.contains(part);
        match refusal.code {
            Code::UNAUTHENTICATED => true,
            _ if contains("invalid auth token") || is_auth_revision_old(refusal) => true,
            // Auth was enabled after the login. With a client certificate, the request may have run as another user.
            Code::PERMISSION_DENIED => self.token.is_none(),
            _ => self.token.is_none() && (contains("user name is empty") || contains("auth: permission denied")),
        }
    }
}

/// Whether users or roles changed while the request was in flight, or after its token was signed.
pub fn is_auth_revision_old(refusal: &Refusal) -> bool {
    let contains = |part: &str| refusal.message.contains(part);
    contains("revision of auth store is old") || contains("revision in header is old")
}

#[cfg(test)]
mod tests {
    use super::*;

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
