//! Requests of the auth API of v3, and their refusals in the words of v2, by which programs know a missing user.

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

/// Of whom a request speaks.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subject<'a> {
    pub user: &'a str,
    pub role: &'a str,
}

impl Subject<'_> {
    pub async fn read<A: Decode>(self, api: &Api, method: &'static str, request: &impl Message) -> Result<Answered<A>> {
        self.ask(api, method, request, Effect::Read).await
    }

    pub async fn write(self, api: &Api, method: &'static str, request: &impl Message) -> Result<()> {
        self.ask(api, method, request, Effect::OneShotWrite).await.map(|_: Answered<AuthDoneResponse>| ())
    }

    async fn ask<A: Decode>(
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

    /// A refusal of what v3 would do, and v2 would not.
    pub fn refuse(self, endpoint: &str, http_status: u16, message: String, advice: &'static str) -> Error {
        V2Error { http_status, message, advice }.error(Status::Auth, endpoint, String::new())
    }

    fn explain(self, refusal: &Refusal) -> Option<V2Error> {
        let Subject { user, role } = self;
        let says = |part: &str| refusal.message.contains(part);
        let told = |http_status, message: String, advice| Some(V2Error { http_status, message, advice });
        match () {
            () if says("user name already exists") => told(
                409,
                format!("auth: User {user} already exists."),
                "its password was kept: change it with etcd_auth_user_change_password",
            ),
            () if says("user name not found") => {
                told(404, format!("auth: User {user} does not exist."), "etcd_auth_user_list shows the users")
            }
            () if says("role name already exists") => told(409, format!("auth: Role {role} already exists."), ""),
            () if says("role name not found") => {
                told(404, format!("auth: Role {role} does not exist."), "add it with etcd_auth_role_add")
            }
            () if says("role is not granted") => {
                told(409, format!("auth: Revoking ungranted role {role} for user {user}"), "")
            }
            () if says("root user does not exist") => told(
                409,
                "auth: No root user available, please create one".to_owned(),
                "call etcd_auth_user_add for the user root first",
            ),
            () if says("invalid auth management") && role.is_empty() => {
                told(403, "auth: Cannot delete root user while auth is enabled.".to_owned(), "disable auth first")
            }
            () => None,
        }
    }
}

/// v3 changes one thing at a time: what a call has changed before it failed stays.
pub fn in_part(error: Error, done: Option<&[impl AsRef<str>]>) -> Error {
    match done {
        None | Some([]) => error,
        Some(done) => {
            let done: Vec<&str> = done.iter().map(AsRef::as_ref).collect();
            let text = format!("{}; changed before that: {}", error.message(), done.join(", "));
            error.with_message(text).with_outcome(Outcome::MaybeApplied)
        }
    }
}
