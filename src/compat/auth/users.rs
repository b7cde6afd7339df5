//! Users and their roles.

use super::{Subject, refused_by_v2, roles, with_partial_changes};
use crate::cluster::call::Answered;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::v3::Api;
use crate::v3::beside_3_4::HarmTo34;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::request::Request;
use crate::v3::wire::messages::{
    AuthDoneResponse, AuthEmptyRequest, AuthNameRequest, AuthNamesResponse, AuthUserGrantRoleRequest,
    AuthUserPasswordRequest, AuthUserRevokeRoleRequest, StatusRequest, StatusResponse, UserAddOptions,
};
use crate::v3::wire::method;

/// Needs only one request, because the server refuses an existing user.
pub async fn add(api: Api, user: String, password: String) -> Result<()> {
    send_password(&api, method::USER_ADD, user, password).await
}

/// Checks the version first: an older etcd would ignore the option, and let anybody log in with an empty password.
pub async fn add_without_password(api: Api, user: String) -> Result<()> {
    let api = api.with_shared_deadline();
    let status = Subject::default().read::<StatusResponse>(&api, method::STATUS, &StatusRequest {}).await?;
    if ["3.0.", "3.1.", "3.2.", "3.3."].iter().any(|old| status.response.version.starts_with(old)) {
        let text = format!("a user without a password needs etcd 3.4, and {} is older", status.endpoint);
        return Err(Error::new(Status::Unsupported, text).at(&status.endpoint));
    }
    let options = Some(UserAddOptions { no_password: true });
    let request = AuthUserPasswordRequest { name: user, password: String::new(), options };
    Subject { user: &request.name, role: "" }.write(&api, method::USER_ADD, &request).await
}

pub async fn change_password(api: Api, user: String, password: String) -> Result<()> {
    send_password(&api, method::USER_CHANGE_PASSWORD, user, password).await
}

async fn send_password(api: &Api, method: &'static str, user: String, password: String) -> Result<()> {
    let message = AuthUserPasswordRequest { name: user, password, options: None };
    let mut request = Request::new(method, &message, Effect::OneShotWrite)?;
    request.harm_to_3_4 = Some(HarmTo34::EmptyPassword);
    Subject { user: &message.name, role: "" }.send::<AuthDoneResponse>(api, request).await?;
    Ok(())
}

pub async fn remove(api: Api, user: String) -> Result<()> {
    let request = AuthNameRequest { name: user };
    Subject { user: &request.name, role: "" }.write(&api, method::USER_DELETE, &request).await
}

/// The names of the user's roles.
pub async fn get(api: Api, user: String) -> Result<Vec<String>> {
    Ok(fetch(&api, &user).await?.response.names)
}

async fn fetch(api: &Api, user: &str) -> Result<Answered<AuthNamesResponse>> {
    let request = AuthNameRequest { name: user.to_owned() };
    Subject { user, role: "" }.read(api, method::USER_GET, &request).await
}

pub async fn list(api: Api) -> Result<Vec<String>> {
    let fetching = Subject::default().read::<AuthNamesResponse>(&api, method::USER_LIST, &AuthEmptyRequest {});
    Ok(fetching.await?.response.names)
}

/// Checks for unknown and duplicate roles first, because v3 grants one role at a time and silently accepts a duplicate.
pub async fn grant(api: Api, user: String, roles: Vec<String>) -> Result<()> {
    let api = api.with_shared_deadline();
    let Answered { response: answer, endpoint, .. } = fetch(&api, &user).await?;
    let (mut granted, known) = (answer.names, roles::list(api.clone()).await?);
    for role in &roles {
        if !known.contains(role) {
            let advice = "add it with «etcd_auth_role_add»";
            let error = refused_by_v2(&endpoint, 404, format!("auth: Role {role} does not exist."), advice);
            return Err(error.with_api_code(RefusalCode::RoleNotFound.number()));
        }
        if granted.contains(role) {
            let message = format!("auth: Granting duplicate role {role} for user {user}");
            return Err(refused_by_v2(&endpoint, 409, message, ""));
        }
        granted.push(role.clone());
    }
    for (done, role) in roles.iter().enumerate() {
        let request = AuthUserGrantRoleRequest { user: user.clone(), role: role.clone() };
        let granting = Subject { user: &user, role }.write(&api, method::USER_GRANT_ROLE, &request);
        granting.await.map_err(|error| with_partial_changes(error, roles.get(..done)))?;
    }
    Ok(())
}

/// Checks first that all roles are granted, because v3 revokes one at a time.
pub async fn revoke(api: Api, user: String, roles: Vec<String>) -> Result<()> {
    let api = api.with_shared_deadline();
    let Answered { response: answer, endpoint, .. } = fetch(&api, &user).await?;
    let mut granted = answer.names;
    for role in &roles {
        let Some(position) = granted.iter().position(|granted| granted == role) else {
            // Report a missing permission first: users may read their own account but not change it.
            roles::list(api.clone()).await?;
            let message = format!("auth: Revoking ungranted role {role} for user {user}");
            let error = refused_by_v2(&endpoint, 409, message, "");
            return Err(error.with_api_code(RefusalCode::RoleNotGranted.number()));
        };
        granted.remove(position);
    }
    for (done, role) in roles.iter().enumerate() {
        let request = AuthUserRevokeRoleRequest { name: user.clone(), role: role.clone() };
        let revoking = Subject { user: &user, role }.write(&api, method::USER_REVOKE_ROLE, &request);
        revoking.await.map_err(|error| with_partial_changes(error, roles.get(..done)))?;
    }
    Ok(())
}
