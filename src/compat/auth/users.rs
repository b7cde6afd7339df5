//! Users of v3.

use super::roles;
use super::subject::{Subject, in_part};
use crate::cluster::call::Answered;
use crate::common::error::Result;
use crate::v3;
use crate::v3::Api;
use crate::v3::messages::{
    AuthEmptyRequest, AuthNameRequest, AuthNamesResponse, AuthUserGrantRoleRequest, AuthUserPasswordRequest,
    AuthUserRevokeRoleRequest,
};

/// One request, which the server refuses when there is such a user.
pub async fn add(api: Api, user: String, password: String) -> Result<()> {
    let request = AuthUserPasswordRequest { name: user, password };
    Subject { user: &request.name, role: "" }.write(&api, v3::method::USER_ADD, &request).await
}

pub async fn change_password(api: Api, user: String, password: String) -> Result<()> {
    let request = AuthUserPasswordRequest { name: user, password };
    Subject { user: &request.name, role: "" }.write(&api, v3::method::USER_CHANGE_PASSWORD, &request).await
}

pub async fn remove(api: Api, user: String) -> Result<()> {
    let request = AuthNameRequest { name: user };
    Subject { user: &request.name, role: "" }.write(&api, v3::method::USER_DELETE, &request).await
}

/// The names of the user's roles.
pub async fn get(api: Api, user: String) -> Result<Vec<String>> {
    Ok(look(&api, &user).await?.answer.names)
}

async fn look(api: &Api, user: &str) -> Result<Answered<AuthNamesResponse>> {
    let request = AuthNameRequest { name: user.to_owned() };
    Subject { user, role: "" }.read(api, v3::method::USER_GET, &request).await
}

pub async fn list(api: Api) -> Result<Vec<String>> {
    let looked = Subject::default().read::<AuthNamesResponse>(&api, v3::method::USER_LIST, &AuthEmptyRequest {});
    Ok(looked.await?.answer.names)
}

/// v3 grants one role at a time, and one that the user has already without a word: both are looked for first.
pub async fn grant(api: Api, user: String, roles: Vec<String>) -> Result<()> {
    let api = api.with_shared_deadline();
    let Answered { answer, endpoint, .. } = look(&api, &user).await?;
    let (mut granted, known) = (answer.names, roles::list(api.clone()).await?);
    for role in &roles {
        let about = Subject { user: &user, role };
        if !known.contains(role) {
            let advice = "add it with etcd_auth_role_add";
            return Err(about.refuse(&endpoint, 404, format!("auth: Role {role} does not exist."), advice));
        }
        if granted.contains(role) {
            let message = format!("auth: Granting duplicate role {role} for user {user}");
            return Err(about.refuse(&endpoint, 409, message, ""));
        }
        granted.push(role.clone());
    }
    for (done, role) in roles.iter().enumerate() {
        let request = AuthUserGrantRoleRequest { user: user.clone(), role: role.clone() };
        let granting = Subject { user: &user, role }.write(&api, v3::method::USER_GRANT_ROLE, &request);
        granting.await.map_err(|error| in_part(error, roles.get(..done)))?;
    }
    Ok(())
}

/// v3 revokes one role at a time, so that those which were not granted are looked for first.
pub async fn revoke(api: Api, user: String, roles: Vec<String>) -> Result<()> {
    let api = api.with_shared_deadline();
    let Answered { answer, endpoint, .. } = look(&api, &user).await?;
    let mut granted = answer.names;
    for role in &roles {
        let Some(position) = granted.iter().position(|granted| granted == role) else {
            // Users may look at themselves, and change nothing.
            roles::list(api.clone()).await?;
            let message = format!("auth: Revoking ungranted role {role} for user {user}");
            return Err(Subject { user: &user, role }.refuse(&endpoint, 409, message, ""));
        };
        granted.remove(position);
    }
    for (done, role) in roles.iter().enumerate() {
        let request = AuthUserRevokeRoleRequest { name: user.clone(), role: role.clone() };
        let revoking = Subject { user: &user, role }.write(&api, v3::method::USER_REVOKE_ROLE, &request);
        revoking.await.map_err(|error| in_part(error, roles.get(..done)))?;
    }
    Ok(())
}
