//! The auth API: enables and disables authentication, and manages users and roles.

use bytes::Bytes;

use super::dispatcher::Dispatcher;
use crate::cluster::config::Protocol;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::compat;
use crate::types::maintenance::Release;
use crate::types::role::{Permission, RangePermission, RolePrefixes};
use crate::v2::auth;
use crate::v2::call::run_and_decode;
use crate::v3::logins::NewLogin;

/// Arguments are validated by v2's rules, whichever protocol is used.
impl Dispatcher {
    pub async fn auth_enable(self) -> Result<()> {
        let dispatcher = self.with_shared_deadline().with_protocol().await?;
        if dispatcher.cluster().config.protocol == Protocol::Auto && dispatcher.has_both_stores().await? {
            let text = "this cluster has a v2 store and a v3 store with separate users, and authentication would protect only \
                        one; name it with «etcd_config_set_protocol», and turn authentication on for each";
            return Err(Error::new(Status::Unsupported, text));
        }
        let v2 = |caller| run_and_decode(caller, auth::enable_request(), auth::expect_success);
        dispatcher.dispatch(v2, |api| Box::pin(compat::auth::enable(api))).await
    }

    /// Every etcd 3 has a v3 store.
    async fn has_both_stores(&self) -> Result<bool> {
        if self.protocol() == Protocol::V3 {
            return Ok(self.cluster().membership.facts().has_v2);
        }
        let release = Release::parse(&self.clone().version().await?.server);
        Ok(release.is_none_or(|release| release >= Release([3, 0, 0])))
    }

    pub async fn auth_disable(self) -> Result<()> {
        let v2 = |caller| run_and_decode(caller, auth::disable_request(), auth::expect_success);
        self.dispatch(v2, |api| Box::pin(compat::auth::disable(api))).await
    }

    pub async fn auth_status(self) -> Result<bool> {
        let v2 = |caller| run_and_decode(caller, auth::status_request(), auth::is_enabled);
        self.dispatch(v2, |api| Box::pin(async move { compat::auth::is_enabled(&api).await })).await
    }

    pub async fn auth_user_add(self, user: String, password: String) -> Result<()> {
        self.cluster().secrets.add_temporary(&password);
        let (get, put) = (auth::user_get_request(&user)?, auth::user_put_request(&user, &password)?);
        let name = user.clone();
        self.dispatch(
            |caller| Box::pin(auth::add_user(caller, name, get, put)),
            |api| Box::pin(compat::auth::users::add(api, user, password)),
        )
        .await
    }

    /// Sends one request, which the server refuses if the user does not exist.
    pub async fn auth_user_change_password(self, user: String, password: String) -> Result<()> {
        self.cluster().secrets.add_temporary(&password);
        let (request, name) = (auth::user_change_password_request(&user, &password)?, user.clone());
        let v2 =
            |caller| run_and_decode(caller, request, move |response, info| auth::user_changed(response, info, &name));
        self.dispatch(v2, |api| Box::pin(compat::auth::users::change_password(api, user, password))).await
    }

    pub async fn auth_user_remove(self, user: String) -> Result<()> {
        let request = auth::user_remove_request(&user)?;
        let v2 = |caller| run_and_decode(caller, request, auth::expect_success);
        self.dispatch(v2, |api| Box::pin(compat::auth::users::remove(api, user))).await
    }

    /// Returns the names of the user's roles.
    pub async fn auth_user_get(self, user: String) -> Result<Vec<String>> {
        let request = auth::user_get_request(&user)?;
        let v2 = |caller| run_and_decode(caller, request, auth::roles_of_user);
        self.dispatch(v2, |api| Box::pin(compat::auth::users::get(api, user))).await
    }

    pub async fn auth_user_list(self) -> Result<Vec<String>> {
        let v2 = |caller| run_and_decode(caller, auth::user_list_request(), auth::users);
        self.dispatch(v2, |api| Box::pin(compat::auth::users::list(api))).await
    }

    pub async fn auth_user_grant(self, user: String, roles: Vec<String>) -> Result<()> {
        let (request, name) = (auth::user_grant_request(&user, &roles)?, user.clone());
        let v2 =
            |caller| run_and_decode(caller, request, move |response, info| auth::user_changed(response, info, &name));
        self.dispatch(v2, |api| Box::pin(compat::auth::users::grant(api, user, roles))).await
    }

    pub async fn auth_user_revoke(self, user: String, roles: Vec<String>) -> Result<()> {
        let (request, name) = (auth::user_revoke_request(&user, &roles)?, user.clone());
        let v2 =
            |caller| run_and_decode(caller, request, move |response, info| auth::user_changed(response, info, &name));
        self.dispatch(v2, |api| Box::pin(compat::auth::users::revoke(api, user, roles))).await
    }

    pub async fn auth_role_add(self, role: String) -> Result<()> {
        let (request, name) = (auth::role_add_request(&role)?, role.clone());
        let v2 =
            |caller| run_and_decode(caller, request, move |response, info| auth::role_created(response, info, &name));
        self.dispatch(v2, |api| Box::pin(compat::auth::roles::add(api, role))).await
    }

    pub async fn auth_role_remove(self, role: String) -> Result<()> {
        let request = auth::role_remove_request(&role)?;
        let v2 = |caller| run_and_decode(caller, request, auth::expect_success);
        self.dispatch(v2, |api| Box::pin(compat::auth::roles::remove(api, role))).await
    }

    pub async fn auth_role_get(self, role: String) -> Result<RolePrefixes> {
        let request = auth::role_get_request(&role)?;
        let v2 = |caller| run_and_decode(caller, request, auth::prefixes_of_role);
        self.dispatch(v2, |api| Box::pin(compat::auth::roles::get(api, role))).await
    }

    pub async fn auth_role_list(self) -> Result<Vec<String>> {
        let v2 = |caller| run_and_decode(caller, auth::role_list_request(), auth::roles);
        self.dispatch(v2, |api| Box::pin(compat::auth::roles::list(api))).await
    }

    pub async fn auth_role_grant(self, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
        let (request, name) = (auth::role_grant_request(&role, &prefixes, permission)?, role.clone());
        let v2 =
            |caller| run_and_decode(caller, request, move |response, info| auth::role_changed(response, info, &name));
        self.dispatch(v2, |api| Box::pin(compat::auth::roles::grant(api, role, prefixes, permission))).await
    }

    pub async fn auth_role_revoke(self, role: String, prefixes: Vec<String>, permission: Permission) -> Result<()> {
        let (request, name) = (auth::role_revoke_request(&role, &prefixes, permission)?, role.clone());
        let v2 =
            |caller| run_and_decode(caller, request, move |response, info| auth::role_changed(response, info, &name));
        self.dispatch(v2, |api| Box::pin(compat::auth::roles::revoke(api, role, prefixes, permission))).await
    }
}

/// The calls that only v3 has.
impl Dispatcher {
    pub async fn auth_login(self) -> Result<bool> {
        self.into_v3().run(&NewLogin).await?.try_into()
    }

    pub async fn auth_revision(self) -> Result<u64> {
        compat::auth::revision(self.into_native()).await
    }

    pub async fn auth_user_add_without_password(self, user: String) -> Result<()> {
        // Refuses a name with which the other calls could not manage the user.
        auth::user_get_request(&user)?;
        compat::auth::users::add_without_password(self.into_native(), user).await
    }

    pub async fn auth_role_grant_range(self, role: String, granted: RangePermission) -> Result<()> {
        compat::auth::roles::grant_range(self.into_native(), role_name(role)?, granted).await
    }

    pub async fn auth_role_revoke_range(self, role: String, key: Bytes, range_end: Bytes) -> Result<()> {
        compat::auth::roles::revoke_range(self.into_native(), role_name(role)?, key, range_end).await
    }

    pub async fn auth_role_ranges(self, role: String) -> Result<Vec<RangePermission>> {
        compat::auth::roles::list_ranges(self.into_native(), role_name(role)?).await
    }
}

fn role_name(role: String) -> Result<String> {
    if role.is_empty() { Err(Error::invalid_argument("role", "is empty")) } else { Ok(role) }
}
