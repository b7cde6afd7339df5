//! Sends auth requests and translates their refusals to v2's texts, which programs match to detect a missing user.

use prost::Message;

use crate::cluster::call::Answered;
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::status::Status;
use crate::compat::unary;
use crate::compat::unary::{Refusals, V2Error};
use crate::net::grpc::status::Refusal;
use crate::v3::Api;
use crate::v3::decode::Decode;
use crate::v3::messages::AuthDoneResponse;

/// The user and role that a request refers to.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subject<'a> {
    pub user: &'a str,
    pub role: &'a str,
}

impl Subject<'_> {
    pub async fn read<A: Decode>(self, api: &Api, method: &'static str, request: &impl Message) -> Result<Answered<A>> {
        self.run(api, method, request, Effect::Read).await
    }

    pub async fn write(self, api: &Api, method: &'static str, request: &impl Message) -> Result<()> {
        self.run(api, method, request, Effect::OneShotWrite).await.map(|_: Answered<AuthDoneResponse>| ())
    }

    async fn run<A: Decode>(
        self,
        api: &Api,
        method: &'static str,
        request: &impl Message,
        effect: Effect,
    ) -> Result<Answered<A>> {
        let explain = |refusal: &Refusal| self.explain(refusal);
        let refusals = Refusals { status: Status::Auth, explain: &explain };
        unary::run_at(api, &api.caller.all_endpoints(), method, request, effect, refusals).await
    }

    /// The error for a change that v3 would accept but v2 refuses.
    pub fn refuse(self, endpoint: &str, http_status: u16, message: String, advice: &'static str) -> Error {
        V2Error { http_status, message, advice }.error(Status::Auth, endpoint, String::new())
    }

    fn explain(self, refusal: &Refusal) -> Option<V2Error> {
        let Subject { user, role } = self;
        let contains = |part: &str| refusal.message.contains(part);
        let v2_error = |http_status, message: String, advice| Some(V2Error { http_status, message, advice });
        match () {
            () if contains("user name already exists") => v2_error(
                409,
                format!("auth: User {user} already exists."),
                "its password was kept: change it with etcd_auth_user_change_password",
            ),
            () if contains("user name not found") => {
                v2_error(404, format!("auth: User {user} does not exist."), "etcd_auth_user_list shows the users")
            }
            () if contains("role name already exists") => {
                v2_error(409, format!("auth: Role {role} already exists."), "")
            }
            () if contains("role name not found") => {
                v2_error(404, format!("auth: Role {role} does not exist."), "add it with etcd_auth_role_add")
            }
            () if contains("role is not granted") => {
                v2_error(409, format!("auth: Revoking ungranted role {role} for user {user}"), "")
            }
            () if contains("root user does not exist") => v2_error(
                409,
                "auth: No root user available, please create one".to_owned(),
                "call etcd_auth_user_add for the user root first",
            ),
            () if contains("invalid auth management") && role.is_empty() => {
                v2_error(403, "auth: Cannot delete root user while auth is enabled.".to_owned(), "disable auth first")
            }
            () => None,
        }
    }
}

/// Adds the completed changes to an error. v3 makes one change per request, so those before a failure remain.
pub fn with_partial_changes(error: Error, done: Option<&[impl AsRef<str>]>) -> Error {
    match done {
        None | Some([]) => error,
        Some(done) => {
            let done: Vec<&str> = done.iter().map(AsRef::as_ref).collect();
            let text = format!("{}; changed before that: {}", error.message(), done.join(", "));
            error.with_message(text).with_outcome(Outcome::MaybeApplied)
        }
    }
}
