//! Adds a user over v2, where the same request also overwrites the password of an existing user.

use super::auth_response as answer;
use super::call::run_and_decode;
use super::failure::RequestInfo;
use crate::cluster::caller::Caller;
use crate::common::error::{Error, Outcome, Result, ServerError};
use crate::common::status::Status;
use crate::net::message::Request;

/// The server's PUT overwrites the password of a user that exists, so it is looked for first. Only 201 says that this call
/// made the user; another client may have done it since the look, or the member that was asked lagged behind.
pub async fn run(caller: Caller, user: String, look: Request, put: Request) -> Result<()> {
    let caller = caller.with_shared_deadline();
    if let Some(endpoint) = run_and_decode(caller.clone(), look, answer::user_exists).await? {
        let text = format!(
            "auth: User {user} already exists at {endpoint}; its password was kept: \
             change it with etcd_auth_user_change_password"
        );
        return Err(already_exists(&user, text, &endpoint).with_http_status(409));
    }
    run_and_decode(caller, put, move |answer, asked| match answer::user_made(answer, asked, &user)? {
        true => Ok(()),
        false => Err(overwritten(&user, asked).with_http_status(answer.http_status)),
    })
    .await
}

/// An error in the words that the server has for it.
fn already_exists(user: &str, text: String, endpoint: &str) -> Error {
    let server = ServerError { message: format!("auth: User {user} already exists."), ..ServerError::default() };
    Error::new(Status::Auth, text).with_server(server).at(endpoint)
}

fn overwritten(user: &str, asked: RequestInfo<'_>) -> Error {
    let text = format!(
        "auth: User {user} already exists at {}; it was made by another client at the same moment, and this call \
         has replaced its password: agree on one, and set it with etcd_auth_user_change_password",
        asked.endpoint
    );
    already_exists(user, text, asked.endpoint).with_outcome(Outcome::Applied)
}
