//! The auth API: whether etcd asks for users, and its users and roles.

use crate::cluster::caller::Caller;
use crate::common::error::{Error, Outcome, Result, ServerError};
use crate::common::status::Status;
use crate::compat;
use crate::net::message::Request;
use crate::types::role::{Permission, RolePrefixes};
use crate::v2::failure::Asked;
use crate::v2::{auth_request as request, auth_response as answer};

/// The arguments are checked as v2 needs it, whatever the protocol.
impl Caller {
    pub async fn auth_enable(self) -> Result<()> {
        let v2 = |caller: Caller| caller.ask_alone(request::enable(), answer::done);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::enable(caller))).await
    }

    pub async fn auth_disable(self) -> Result<()> {
        let v2 = |caller: Caller| caller.ask_alone(request::disable(), answer::done);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::disable(caller))).await
    }

    pub async fn auth_status(self) -> Result<bool> {
        let v2 = |caller: Caller| caller.ask_alone(request::status(), answer::is_enabled);
        self.by_protocol(v2, |caller| Box::pin(async move { compat::auth::is_enabled(&caller).await })).await
    }

    pub async fn auth_user_add(self, user: String, password: String) -> Result<()> {
        self.shared.secrets.note(&password);
        let (look, put) = (request::user_get(&user)?, request::user_put(&user, &password)?);
        let name = user.clone();
        self.by_protocol(
            |caller| Box::pin(add_over_v2(caller, name, look, put)),
            |caller| Box::pin(compat::auth::users::add(caller, user, password)),
        )
        .await
    }

    /// One request, which the server refuses when there is no such user.
    pub async fn auth_user_change_password(self, user: String, password: String) -> Result<()> {
        self.shared.secrets.note(&password);
        let (request, name) = (request::user_change_password(&user, &password)?, user.clone());
        let v2 =
            |caller: Caller| caller.ask_alone(request, move |answer, asked| answer::user_changed(answer, asked, &name));
        self.by_protocol(v2, |caller| Box::pin(compat::auth::users::change_password(caller, user, password))).await
    }

    pub async fn auth_user_remove(self, user: String) -> Result<()> {
        let request = request::user_remove(&user)?;
        let v2 = |caller: Caller| caller.ask_alone(request, answer::done);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::users::remove(caller, user))).await
    }

    /// The names of the user's roles.
    pub async fn auth_user_get(self, user: String) -> Result<Vec<String>> {
        let request = request::user_get(&user)?;
        let v2 = |caller: Caller| caller.ask_alone(request, answer::roles_of_user);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::users::get(caller, user))).await
    }

    pub async fn auth_user_list(self) -> Result<Vec<String>> {
        let v2 = |caller: Caller| caller.ask_alone(request::user_list(), answer::users);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::users::list(caller))).await
    }

    pub async fn auth_user_grant(self, user: String, roles: Vec<String>) -> Result<()> {
        let (request, name) = (request::user_grant(&user, &roles)?, user.clone());
        let v2 =
            |caller: Caller| caller.ask_alone(request, move |answer, asked| answer::user_changed(answer, asked, &name));
        self.by_protocol(v2, |caller| Box::pin(compat::auth::users::grant(caller, user, roles))).await
    }

    pub async fn auth_user_revoke(self, user: String, roles: Vec<String>) -> Result<()> {
        let (request, name) = (request::user_revoke(&user, &roles)?, user.clone());
        let v2 =
            |caller: Caller| caller.ask_alone(request, move |answer, asked| answer::user_changed(answer, asked, &name));
        self.by_protocol(v2, |caller| Box::pin(compat::auth::users::revoke(caller, user, roles))).await
    }

    pub async fn auth_role_add(self, role: String) -> Result<()> {
        let (request, name) = (request::role_add(&role)?, role.clone());
        let v2 =
            |caller: Caller| caller.ask_alone(request, move |answer, asked| answer::role_made(answer, asked, &name));
        self.by_protocol(v2, |caller| Box::pin(compat::auth::roles::add(caller, role))).await
    }

    pub async fn auth_role_remove(self, role: String) -> Result<()> {
        let request = request::role_remove(&role)?;
        let v2 = |caller: Caller| caller.ask_alone(request, answer::done);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::roles::remove(caller, role))).await
    }

    pub async fn auth_role_get(self, role: String) -> Result<RolePrefixes> {
        let request = request::role_get(&role)?;
        let v2 = |caller: Caller| caller.ask_alone(request, answer::prefixes_of_role);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::roles::get(caller, role))).await
    }

    pub async fn auth_role_list(self) -> Result<Vec<String>> {
        let v2 = |caller: Caller| caller.ask_alone(request::role_list(), answer::roles);
        self.by_protocol(v2, |caller| Box::pin(compat::auth::roles::list(caller))).await
    }

    pub async fn auth_role_grant(self, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
        let (request, name) = (request::role_grant(&role, &prefixes, permission)?, role.clone());
        let v2 =
            |caller: Caller| caller.ask_alone(request, move |answer, asked| answer::role_changed(answer, asked, &name));
        self.by_protocol(v2, |caller| Box::pin(compat::auth::roles::grant(caller, role, prefixes, permission))).await
    }

    pub async fn auth_role_revoke(self, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
        let (request, name) = (request::role_revoke(&role, &prefixes, permission)?, role.clone());
        let v2 =
            |caller: Caller| caller.ask_alone(request, move |answer, asked| answer::role_changed(answer, asked, &name));
        self.by_protocol(v2, |caller| Box::pin(compat::auth::roles::revoke(caller, role, prefixes, permission))).await
    }
}

/// The server's PUT overwrites the password of a user that exists, so it is looked for first. Only 201 says that this call
/// made the user; another client may have done it since the look, or the member that was asked lagged behind.
async fn add_over_v2(caller: Caller, user: String, look: Request, put: Request) -> Result<()> {
    let caller = caller.for_several();
    if let Some(endpoint) = caller.ask(look, answer::user_exists).await? {
        let text = format!(
            "auth: User {user} already exists at {endpoint}; its password was kept: \
             change it with etcd_auth_user_change_password"
        );
        return Err(already_exists(&user, text, &endpoint).with_http_status(409));
    }
    caller
        .ask(put, |answer, asked| match answer::user_made(answer, asked, &user)? {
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

fn overwritten(user: &str, asked: Asked<'_>) -> Error {
    let text = format!(
        "auth: User {user} already exists at {}; it was made by another client at the same moment, and this call \
         has replaced its password: agree on one, and set it with etcd_auth_user_change_password",
        asked.endpoint
    );
    already_exists(user, text, asked.endpoint).with_outcome(Outcome::Applied)
}
