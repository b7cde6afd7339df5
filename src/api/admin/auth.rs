//! Authentication and users.

use crate::api::values::{owned, texts};
use crate::api::{Call, Client};
use crate::client::call::Call as RawCall;
use crate::client::dispatcher::Dispatcher;

/// Turns authentication on and off. Where etcd serves both v2 and v3, each store has its own, with its own users and roles.
///
/// ```no_run
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// client.users().add("root", "secret").wait()?;
/// client.auth().enable().wait()?;
/// client.set_credentials("root", "secret")?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Auth<'a> {
    client: &'a Client,
}

impl Client {
    /// The authentication of the cluster.
    pub fn auth(&self) -> Auth<'_> {
        Auth { client: self }
    }
}

impl Auth<'_> {
    /// Enables authentication. The user root must exist. If etcd serves both v2 and v3, the client must have been given its
    /// [protocol](crate::Config::protocol).
    pub fn enable(self) -> Call<()> {
        Call::new(self.client, c"auth_enable", |_| Ok(RawCall::write(Dispatcher::auth_enable)))
    }

    /// Disables authentication. Users and roles are kept.
    pub fn disable(self) -> Call<()> {
        Call::new(self.client, c"auth_disable", |_| Ok(RawCall::write(Dispatcher::auth_disable)))
    }

    /// Asks whether authentication is enabled. This needs no user.
    pub fn is_enabled(self) -> Call<bool> {
        Call::new(self.client, c"auth_status", |_| Ok(RawCall::read(Dispatcher::auth_status)))
    }

    /// Logs in over v3 now, which any call would do by itself. Returns whether etcd has checked the client's password: it
    /// has not if authentication is off, or if the client has none. A wrong one is [`AUTH_FAILED`](crate::ApiCode::AUTH_FAILED).
    pub fn login(self) -> Call<bool> {
        Call::new(self.client, c"auth_login", |_| Ok(RawCall::read(Dispatcher::auth_login)))
    }

    /// Reads the revision of the users and roles of v3, which rises with each change to them. This needs etcd 3.5.
    pub fn revision(self) -> Call<u64> {
        Call::new(self.client, c"auth_revision", |_| Ok(RawCall::read(Dispatcher::auth_revision)))
    }
}

/// The calls about users. While authentication is enabled, they need the role root.
#[derive(Debug, Clone, Copy)]
pub struct Users<'a> {
    client: &'a Client,
}

impl Client {
    /// The users of the cluster.
    pub fn users(&self) -> Users<'_> {
        Users { client: self }
    }
}

impl Users<'_> {
    /// Adds a user. If it exists, the call fails and its password is kept. The user root gets the role root.
    pub fn add(self, user: &str, password: &str) -> Call<()> {
        Call::new(self.client, c"auth_user_add", |_| {
            let user = owned(user)?;
            let password = owned(password)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_user_add(user, password)))
        })
    }

    /// Adds a user of v3 as whom a client acts if its certificate has that common name.
    pub fn add_without_password(self, user: &str) -> Call<()> {
        Call::new(self.client, c"auth_user_add_without_password", |_| {
            let user = owned(user)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_user_add_without_password(user)))
        })
    }

    /// Changes the password of a user that exists.
    pub fn change_password(self, user: &str, password: &str) -> Call<()> {
        Call::new(self.client, c"auth_user_change_password", |_| {
            let user = owned(user)?;
            let password = owned(password)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_user_change_password(user, password)))
        })
    }

    /// Removes a user.
    pub fn remove(self, user: &str) -> Call<()> {
        Call::new(self.client, c"auth_user_remove", |_| {
            let user = owned(user)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_user_remove(user)))
        })
    }

    /// Lists the names of a user's roles.
    pub fn roles(self, user: &str) -> Call<Vec<String>> {
        Call::new(self.client, c"auth_user_get", |_| {
            let user = owned(user)?;
            Ok(RawCall::read(move |dispatcher| dispatcher.auth_user_get(user)))
        })
    }

    /// Lists the names of all users.
    pub fn list(self) -> Call<Vec<String>> {
        Call::new(self.client, c"auth_user_list", |_| Ok(RawCall::read(Dispatcher::auth_user_list)))
    }

    /// Grants roles to a user. Over v3, a call that is interrupted may have granted some of them.
    pub fn grant(self, user: &str, roles: impl IntoIterator<Item: Into<String>>) -> Call<()> {
        let roles = texts(roles);
        Call::new(self.client, c"auth_user_grant", |_| {
            let user = owned(user)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_user_grant(user, roles)))
        })
    }

    /// Revokes roles from a user. Over v3, a call that is interrupted may have revoked some of them.
    pub fn revoke(self, user: &str, roles: impl IntoIterator<Item: Into<String>>) -> Call<()> {
        let roles = texts(roles);
        Call::new(self.client, c"auth_user_revoke", |_| {
            let user = owned(user)?;
            Ok(RawCall::write(move |dispatcher| dispatcher.auth_user_revoke(user, roles)))
        })
    }
}
