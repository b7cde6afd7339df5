//! Users, roles and tokens: `auth/store.go` and `auth/simple_token.go`. Permissions are stored, but not enforced.

use std::collections::{BTreeMap, BTreeSet};

use super::messages::Permission;
use super::refusal::{Refusal, Result};

/// The login of a cluster with users.
pub const USER: &str = "root";
pub const PASSWORD: &str = "simulated-secret";

#[derive(Debug, Clone)]
pub enum UserCommand {
    Enable(bool),
    /// The token names the index of this entry.
    Login {
        user: String,
        prefix: String,
    },
    AddUser {
        user: String,
        password: String,
    },
    DeleteUser(String),
    ChangePassword {
        user: String,
        password: String,
    },
    GrantRole {
        user: String,
        role: String,
    },
    RevokeRole {
        user: String,
        role: String,
    },
    AddRole(String),
    DeleteRole(String),
    GrantPermission {
        role: String,
        permission: Permission,
    },
    RevokePermission {
        role: String,
        permission: Permission,
    },
}

#[derive(Default)]
pub(super) struct Users {
    pub(super) is_enabled: bool,
    pub(super) revision: u64,
    pub(super) users: BTreeMap<String, User>,
    pub(super) roles: BTreeMap<String, Vec<Permission>>,
    /// The user of each token.
    pub(super) tokens: BTreeMap<String, String>,
}

pub(super) struct User {
    pub(super) password: String,
    pub(super) roles: BTreeSet<String>,
}

impl Users {
    pub(super) fn apply(&mut self, index: usize, command: &UserCommand) -> Result<()> {
        let require = |condition, refusal| if condition { Ok(()) } else { Err(refusal) };
        match command.clone() {
            UserCommand::Login { user, prefix } => {
                self.tokens.insert(format!("{prefix}.{index}"), user);
                return Ok(());
            }
            UserCommand::Enable(is_enabled) => {
                require(!is_enabled || self.users.contains_key(USER), Refusal::ROOT_MISSING)?;
                self.is_enabled = is_enabled;
                self.tokens.retain(|_, _| is_enabled);
            }
            UserCommand::AddUser { user, password } => {
                require(!self.users.contains_key(&user), Refusal::USER_EXISTS)?;
                self.users.insert(user, User { password, roles: BTreeSet::new() });
            }
            UserCommand::DeleteUser(user) => {
                self.users.remove(&user).ok_or(Refusal::USER_NOT_FOUND)?;
                self.tokens.retain(|_, owner| *owner != user);
            }
            UserCommand::ChangePassword { user, password } => {
                self.user(&user)?.password = password;
                self.tokens.retain(|_, owner| *owner != user);
            }
            UserCommand::GrantRole { user, role } => {
                self.user(&user)?;
                require(role == "root" || self.roles.contains_key(&role), Refusal::ROLE_NOT_FOUND)?;
                self.user(&user)?.roles.insert(role);
            }
            UserCommand::RevokeRole { user, role } => {
                require(self.user(&user)?.roles.remove(&role), Refusal::ROLE_NOT_GRANTED)?;
            }
            UserCommand::AddRole(role) => {
                require(!self.roles.contains_key(&role), Refusal::ROLE_EXISTS)?;
                self.roles.insert(role, Vec::new());
            }
            UserCommand::DeleteRole(role) => {
                self.roles.remove(&role).ok_or(Refusal::ROLE_NOT_FOUND)?;
                self.users.values_mut().for_each(|user| _ = user.roles.remove(&role));
            }
            UserCommand::GrantPermission { role, permission } => {
                self.remove_permission(&role, &permission)?;
                let permissions = self.roles.entry(role).or_default();
                permissions.push(permission);
                permissions.sort_by(|a, b| a.key.cmp(&b.key));
            }
            UserCommand::RevokePermission { role, permission } => {
                require(self.remove_permission(&role, &permission)?, Refusal::PERMISSION_NOT_GRANTED)?;
            }
        }
        self.revision += 1;
        Ok(())
    }

    fn user(&mut self, name: &str) -> Result<&mut User> {
        self.users.get_mut(name).ok_or(Refusal::USER_NOT_FOUND)
    }

    /// Returns whether the role had a permission on that range.
    fn remove_permission(&mut self, role: &str, on: &Permission) -> Result<bool> {
        let permissions = self.roles.get_mut(role).ok_or(Refusal::ROLE_NOT_FOUND)?;
        Ok(permissions.extract_if(.., |had| (&had.key, &had.range_end) == (&on.key, &on.range_end)).count() > 0)
    }
}
