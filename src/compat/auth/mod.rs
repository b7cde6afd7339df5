//! Whether etcd v3 asks for users.

mod key_range;
pub mod roles;
mod subject;
pub mod users;

use self::subject::Subject;
use crate::cluster::attempt::Failed;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::types::value::Value;
use crate::v3;
use crate::v3::Api;
use crate::v3::endpoint_session::{EndpointSession, Interrupted};
use crate::v3::messages::{
    AuthEmptyRequest, AuthNamesResponse, AuthStatusResponse, AuthUserGrantRoleRequest, AuthenticateRequest,
    AuthenticateResponse,
};
use crate::v3::procedure::{BoxedAnswer, Procedure};

/// The user and the role that may do everything.
pub const ROOT: &str = "root";

pub async fn enable(api: Api) -> Result<()> {
    let api = api.with_shared_deadline();
    if is_enabled(&api).await? {
        return Err(refuse(&api, "auth: already enabled").await);
    }
    let root = Subject { user: ROOT, role: ROOT };
    match root.write(&api, v3::method::AUTH_ENABLE, &AuthEmptyRequest {}).await {
        // In v2 the user root has it from the beginning.
        Err(error) if error.server().is_some_and(|server| server.message.contains("does not have root role")) => {}
        enabled => return enabled,
    }
    let request = AuthUserGrantRoleRequest { user: ROOT.to_owned(), role: ROOT.to_owned() };
    root.write(&api, v3::method::USER_GRANT_ROLE, &request).await?;
    root.write(&api, v3::method::AUTH_ENABLE, &AuthEmptyRequest {}).await
}

pub async fn disable(api: Api) -> Result<()> {
    let api = api.with_shared_deadline();
    if !is_enabled(&api).await? {
        return Err(refuse(&api, "auth: already disabled").await);
    }
    Subject::default().write(&api, v3::method::AUTH_DISABLE, &AuthEmptyRequest {}).await
}

/// Where nothing would change, v3 says yes to anybody, and v2 no to those who may ask.
async fn refuse(api: &Api, why: &str) -> Error {
    match Subject::default().read::<AuthNamesResponse>(api, v3::method::USER_LIST, &AuthEmptyRequest {}).await {
        Ok(looked) => Subject::default().refuse(&looked.endpoint, 409, why.to_owned(), ""),
        Err(error) => error,
    }
}

pub async fn is_enabled(api: &Api) -> Result<bool> {
    api.run(&IsEnabled).await?.try_into()
}

/// Asked by nobody, so that it needs no rights: to refuse that is an answer too.
struct IsEnabled;

impl Procedure for IsEnabled {
    fn refused_as(&self) -> Status {
        Status::Auth
    }

    fn run<'a>(&'a self, session: EndpointSession<'a>) -> BoxedAnswer<'a> {
        Box::pin(async move {
            let asked =
                session.send_with_token::<AuthStatusResponse>(v3::method::AUTH_STATUS, &AuthEmptyRequest {}, None);
            match asked.await {
                Ok(answer) => Ok(Value::Flag(answer.enabled)),
                Err(Interrupted::Refused(refusal)) if v3::refusal::is_for_rights(&refusal) => Ok(Value::Flag(true)),
                // Before etcd 3.5.
                Err(Interrupted::Failed(Failed::NotSent(error))) if error.status() == Status::ApiNotServed => {
                    refuses_logins(session).await.map(Value::Flag)
                }
                Err(stop) => Err(stop),
            }
        })
    }
}

/// Whether a login fails for its user, who cannot exist, and not because nobody has to log in.
async fn refuses_logins(session: EndpointSession<'_>) -> v3::endpoint_session::Result<bool> {
    let nobody = AuthenticateRequest::default();
    match session.send_with_token::<AuthenticateResponse>(v3::method::AUTHENTICATE, &nobody, None).await {
        Err(Interrupted::Refused(refusal)) => Ok(!refusal.message.contains("authentication is not enabled")),
        answer => answer.map(|_| true),
    }
}
