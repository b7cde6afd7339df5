//! The auth API on v3: users, roles and permissions with v2's rules and error texts. This file enables, disables and
//! queries authentication. v3 makes one change per request and accepts some that v2 refuses, so many calls read first
//! and then send several requests.
//!
//! Main types: `Subject` (the user and role of a request) and `KeyRange` (the keys of a permission).
//!
//! Start reading at `users.rs`. `roles.rs` translates v2's read and write permissions for v3, `key_range.rs` translates
//! their key patterns, and `subject.rs` translates refusals. `ranges.rs` has v3's own permissions.
//! Logging in is in `v3/login/mod.rs`.

#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
mod key_range;
pub mod ranges;
pub mod roles;
mod subject;
pub mod users;

use self::subject::Subject;
use crate::cluster::attempt::Failed;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::types::value::Value;
use crate::v3::endpoint_session::{EndpointSession, Interrupted};
use crate::v3::messages::{
    AuthEmptyRequest, AuthNamesResponse, AuthStatusResponse, AuthUserGrantRoleRequest, AuthenticateRequest,
    AuthenticateResponse,
};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::{Api, endpoint_session, method, refusal};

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
        Err(error) if error.server().is_some_and(|server| server.message.contains("does not have root role")) => {}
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
        Ok(fetched) => Subject::default().refuse(&fetched.endpoint, 409, why.to_owned(), ""),
        Err(error) => error,
    }
}

pub async fn is_enabled(api: &Api) -> Result<bool> {
    api.run(&IsEnabled).await?.try_into()
}

pub async fn revision(api: Api) -> Result<u64> {
    match Subject::default().read::<AuthStatusResponse>(&api, method::AUTH_STATUS, &AuthEmptyRequest {}).await {
        Ok(status) => Ok(status.response.auth_revision),
        Err(error) if error.status() == Status::ApiNotServed => {
            Err(Error::new(Status::Unsupported, "the revision of users and roles needs etcd 3.5 or newer"))
        }
        Err(error) => Err(error),
    }
}

/// Sent without a token, so it needs no permission: an auth failure also shows that auth is enabled.
struct IsEnabled;

impl Procedure for IsEnabled {
    fn refusal_status(&self) -> Status {
        Status::Auth
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let status = session.send_with_token::<AuthStatusResponse>(method::AUTH_STATUS, &AuthEmptyRequest {}, None);
            match status.await {
                Ok(response) => Ok(Value::Flag(response.enabled)),
                Err(Interrupted::Refused(refusal)) if refusal::is_auth_failure(&refusal) => Ok(Value::Flag(true)),
                // The method does not exist before etcd 3.5.
                Err(Interrupted::Failed(Failed::NotSent(error))) if error.status() == Status::ApiNotServed => {
                    refuses_logins(session).await.map(Value::Flag)
                }
                Err(interrupted) => Err(interrupted),
            }
        })
    }
}

/// Logs in as a user that cannot exist. The reason for the refusal shows whether auth is enabled.
async fn refuses_logins(session: EndpointSession<'_>) -> endpoint_session::Result<bool> {
    let request = AuthenticateRequest::default();
    match session.send_with_token::<AuthenticateResponse>(method::AUTHENTICATE, &request, None).await {
        Err(Interrupted::Refused(refusal)) => Ok(!refusal.message.contains("authentication is not enabled")),
        response => response.map(|_| true),
    }
}
