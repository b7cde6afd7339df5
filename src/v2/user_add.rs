//! Adds a user over v2, where the same request also overwrites the password of an existing user.

use super::auth_response;
use super::call::run_and_decode;
use super::failure::RequestInfo;
use crate::cluster::caller::Caller;
use crate::common::error::{Error, Outcome, Result, ServerError};
use crate::common::status::Status;
use crate::net::message::Request;

/// Reads the user first, because the PUT would overwrite an existing user's password. Only a 201 proves that this call
/// created the user: another client may have done so since the read, or the read may have hit a lagging member.
pub async fn run(caller: Caller, user: String, get: Request, put: Request) -> Result<()> {
    let caller = caller.with_shared_deadline();
    if let Some(endpoint) = run_and_decode(caller.clone(), get, auth_response::user_exists).await? {
        let text = format!(
            "auth: User {user} already exists at {endpoint}; its password was kept: \
             change it with etcd_auth_user_change_password"
        );
        return Err(already_exists(&user, text, &endpoint).with_http_status(409));
    }
    run_and_decode(caller, put, move |response, info| match auth_response::user_created(response, info, &user)? {
        true => Ok(()),
        false => Err(overwritten(&user, info).with_http_status(response.http_status)),
    })
    .await
}

/// Builds the error with the server message that etcd uses for this case.
fn already_exists(user: &str, text: String, endpoint: &str) -> Error {
    let server = ServerError { message: format!("auth: User {user} already exists."), ..ServerError::default() };
    Error::new(Status::Auth, text).with_server(server).at(endpoint)
}

fn overwritten(user: &str, info: RequestInfo<'_>) -> Error {
    let text = format!(
        "auth: User {user} already exists at {}; it was made by another client at the same moment, and this call \
         has replaced its password: agree on one, and set it with etcd_auth_user_change_password",
        info.endpoint
    );
    already_exists(user, text, info.endpoint).with_outcome(Outcome::Applied)
}
