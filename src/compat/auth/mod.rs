//! The auth API on v3: users, roles and permissions with v2's rules and error texts, which programs match to detect a
//! missing user. v3 makes one change per request and accepts some that v2 refuses, so many calls read first and then
//! send several requests. This file enables, disables and queries authentication, and translates refusals.
//!
//! Main types: `Subject` (the user and role of a request) and `KeyRange` (the keys of a permission).
//!
//! Start reading at `users.rs`, then `roles.rs`. Logging in is in `v3/login.rs`.

#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod roles;
pub mod users;

use prost::Message;

use super::unary;
use super::unary::V2Error;
use crate::cluster::call::Answered;
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::status::Status;
use crate::net::grpc::status::Refusal;
use crate::types::value::Value;
use crate::v3::beside_3_4::HarmTo34;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::request::Request;
use crate::v3::wire::decode::Decode;
use crate::v3::wire::messages::{
    AuthDoneResponse, AuthEmptyRequest, AuthNamesResponse, AuthStatusResponse, AuthUserGrantRoleRequest,
    AuthenticateRequest, AuthenticateResponse, RangeResponse,
};
use crate::v3::wire::method;
use crate::v3::{Api, probes};

/// The name of the user and of the role that have every permission.
pub const ROOT: &str = "root";

pub async fn enable(api: Api) -> Result<()> {
    let api = api.with_shared_deadline();
    if is_enabled(&api).await? {
        return Err(refuse(&api, "auth: already enabled").await);
    }
    let root = Subject { user: ROOT, role: ROOT };
    match root.write(&api, method::AUTH_ENABLE, &AuthEmptyRequest {}).await {
        // In v2 the user root has the root role from the start.
        Err(error) if RefusalCode::RootRoleMissing.is_in(&error) => {}
        enabled => return enabled,
    }
    let request = AuthUserGrantRoleRequest { user: ROOT.to_owned(), role: ROOT.to_owned() };
    root.write(&api, method::USER_GRANT_ROLE, &request).await?;
    root.write(&api, method::AUTH_ENABLE, &AuthEmptyRequest {}).await
}

pub async fn disable(api: Api) -> Result<()> {
    let api = api.with_shared_deadline();
    if !is_enabled(&api).await? {
        return Err(refuse(&api, "auth: already disabled").await);
    }
    Subject::default().write(&api, method::AUTH_DISABLE, &AuthEmptyRequest {}).await
}

/// The error for a call that would change nothing. v3 accepts it from any user; v2 checks the permission and then
/// refuses it.
async fn refuse(api: &Api, why: &str) -> Error {
    match Subject::default().read::<AuthNamesResponse>(api, method::USER_LIST, &AuthEmptyRequest {}).await {
        Ok(fetched) => refused_by_v2(&fetched.endpoint, 409, why.to_owned(), ""),
        Err(error) => error,
    }
}

pub async fn is_enabled(api: &Api) -> Result<bool> {
    api.run(&IsEnabled).await?.try_into()
}

pub async fn revision(api: Api) -> Result<u64> {
    let mut request = Request::new(method::AUTH_STATUS, &AuthEmptyRequest {}, Effect::Read)?;
    request.harm_to_3_4 = Some(HarmTo34::Crash);
    match Subject::default().send::<AuthStatusResponse>(&api, request).await {
        Ok(status) => Ok(status.response.auth_revision),
        Err(error) if error.status() == Status::ApiNotServed => {
            Err(Error::new(Status::Unsupported, "the revision of users and roles needs etcd 3.5 or newer"))
        }
        Err(error) => Err(error),
    }
}

/// Logs in, which needs no permission, and shows whether auth is enabled. `AuthStatus` would pass through Raft's log, and
/// crash the members of a cluster that are still on etcd 3.4.
///
/// A failed login looks like an attack in etcd's log. So a client without a password first tries a read without a user.
struct IsEnabled;

impl Procedure for IsEnabled {
    fn refusal_status(&self) -> Status {
        Status::Auth
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let mut request = AuthenticateRequest::default();
            if let Some(user) = attempt.credentials.filter(|user| user.token().is_none()) {
                request =
                    AuthenticateRequest { name: user.username().to_owned(), password: user.password().to_owned() };
            } else if let Err(AttemptError::Refused(refusal)) =
                attempt.send_with_token::<RangeResponse>(method::RANGE, &probes::probe_read(true), None).await
                && probes::wants_login(&refusal)
            {
                return Ok(Value::Flag(true));
            }
            match attempt.send_with_token::<AuthenticateResponse>(method::AUTHENTICATE, &request, None).await {
                // A proxy's own refusal shows nothing.
                Err(AttemptError::Refused(refusal))
                    if refusal.message.contains("etcdserver: ") || refusal.message.contains("auth: ") =>
                {
                    Ok(Value::Flag(!RefusalCode::AuthNotEnabled.is(&refusal)))
                }
                response => response.map(|_| Value::Flag(true)),
            }
        })
    }
}

/// The user and role that a request refers to.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subject<'a> {
    pub user: &'a str,
    pub role: &'a str,
}

impl Subject<'_> {
    pub async fn read<A: Decode>(self, api: &Api, method: &'static str, request: &impl Message) -> Result<Answered<A>> {
        self.send(api, Request::new(method, request, Effect::Read)?).await
    }

    pub async fn write(self, api: &Api, method: &'static str, request: &impl Message) -> Result<()> {
        self.send(api, Request::new(method, request, Effect::OneShotWrite)?)
            .await
            .map(|_: Answered<AuthDoneResponse>| ())
    }

    async fn send<A: Decode>(self, api: &Api, request: Request<'_>) -> Result<Answered<A>> {
        unary::send(api, request, Status::Auth, &|refusal| self.explain(refusal)).await
    }

    fn explain(self, refusal: &Refusal) -> Option<V2Error> {
        let Subject { user, role } = self;
        let v2_error = |http_status, message: String, advice| Some(V2Error { http_status, message, advice });
        match RefusalCode::of(refusal)? {
            RefusalCode::UserExists => v2_error(
                409,
                format!("auth: User {user} already exists."),
                "its password was kept: change it with «etcd_auth_user_change_password»",
            ),
            // In a call that names no user, it is about that of the client's certificate.
            RefusalCode::UserNotFound if !user.is_empty() => {
                v2_error(404, format!("auth: User {user} does not exist."), "«etcd_auth_user_list» shows the users")
            }
            RefusalCode::RoleExists => v2_error(409, format!("auth: Role {role} already exists."), ""),
            RefusalCode::RoleNotFound => {
                v2_error(404, format!("auth: Role {role} does not exist."), "add it with «etcd_auth_role_add»")
            }
            RefusalCode::RoleNotGranted => {
                v2_error(409, format!("auth: Revoking ungranted role {role} for user {user}"), "")
            }
            RefusalCode::RootUserMissing => v2_error(
                409,
                "auth: No root user available, please create one".to_owned(),
                "call «etcd_auth_user_add» for the user root first",
            ),
            RefusalCode::InvalidAuthManagement if role.is_empty() => {
                v2_error(403, "auth: Cannot delete root user while auth is enabled.".to_owned(), "disable auth first")
            }
            _ => None,
        }
    }
}

/// The error for a change that v3 would accept but v2 refuses.
fn refused_by_v2(endpoint: &str, http_status: u16, message: String, advice: &'static str) -> Error {
    V2Error { http_status, message, advice }.error(Status::Auth, endpoint, String::new())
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
