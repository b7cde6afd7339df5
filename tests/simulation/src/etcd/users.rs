//! Users, roles and tokens: `auth/store.go` and `auth/simple_token.go`. `rights.rs` enforces the permissions.

use std::collections::{BTreeMap, BTreeSet};

use super::messages::Permission;
use super::refusal::{Refusal, Result};

/// The login of a cluster with users.
pub const USER: &str = "root";
pub const PASSWORD: &str = "simulated-secret";
/// The login that `Etcd::add_tenant` adds.
pub const TENANT: &str = "tenant";
pub const TENANT_PASSWORD: &str = "tenant-secret";
/// It can be granted without having been added.
pub(super) const ROOT_ROLE: &str = "root";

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
    pub(super) changes: u64,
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
            UserCommand::Enable(true) => {
                let root = self.users.get(USER).ok_or(Refusal::ROOT_MISSING)?;
                require(root.roles.contains(ROOT_ROLE), Refusal::ROOT_ROLE_MISSING)?;
                self.is_enabled = true;
                return Ok(());
            }
            UserCommand::Enable(false) if !self.is_enabled => return Ok(()),
            UserCommand::Enable(false) => {
                self.is_enabled = false;
                self.tokens.clear();
            }
            UserCommand::AddUser { user, password } => {
                require(!user.is_empty(), Refusal::USER_EMPTY)?;
                require(!self.users.contains_key(&user), Refusal::USER_EXISTS)?;
                self.users.insert(user, User { password, roles: BTreeSet::new() });
            }
            UserCommand::DeleteUser(user) => {
                require(!self.is_enabled || user != USER, Refusal::ROOT_IS_NEEDED)?;
                self.users.remove(&user).ok_or(Refusal::USER_NOT_FOUND)?;
                self.tokens.retain(|_, owner| *owner != user);
            }
            UserCommand::ChangePassword { user, password } => {
                self.user(&user)?.password = password;
                self.tokens.retain(|_, owner| *owner != user);
            }
            UserCommand::GrantRole { user, role } => {
                self.user(&user)?;
                require(role == ROOT_ROLE || self.roles.contains_key(&role), Refusal::ROLE_NOT_FOUND)?;
                if !self.user(&user)?.roles.insert(role) {
                    return Ok(());
                }
            }
            UserCommand::RevokeRole { user, role } => {
                require(!self.is_enabled || user != USER || role != ROOT_ROLE, Refusal::ROOT_IS_NEEDED)?;
                require(self.user(&user)?.roles.remove(&role), Refusal::ROLE_NOT_GRANTED)?;
            }
            UserCommand::AddRole(role) => {
                require(!role.is_empty(), Refusal::ROLE_EMPTY)?;
                require(!self.roles.contains_key(&role), Refusal::ROLE_EXISTS)?;
                self.roles.insert(role, Vec::new());
            }
            UserCommand::DeleteRole(role) => {
                require(!self.is_enabled || role != ROOT_ROLE, Refusal::ROOT_IS_NEEDED)?;
                self.roles.remove(&role).ok_or(Refusal::ROLE_NOT_FOUND)?;
                self.users.values_mut().for_each(|user| _ = user.roles.remove(&role));
            }
            UserCommand::GrantPermission { role, permission } => {
                let permissions = self.role(&role)?;
                // etcd looks only at the first permission with that key, and so can list a range twice.
                match permissions.iter_mut().find(|had| had.key == permission.key) {
                    Some(had) if had.range_end == permission.range_end => *had = permission,
                    _ => permissions.push(permission),
                }
                permissions.sort_by(|a, b| a.key.cmp(&b.key));
            }
            UserCommand::RevokePermission { role, permission } => {
                let is_meant =
                    |had: &mut Permission| had.key == permission.key && had.range_end == permission.range_end;
                require(self.role(&role)?.extract_if(.., is_meant).count() > 0, Refusal::PERMISSION_NOT_GRANTED)?;
            }
        }
        self.changes += 1;
        Ok(())
    }

    fn user(&mut self, name: &str) -> Result<&mut User> {
        self.users.get_mut(name).ok_or(Refusal::USER_NOT_FOUND)
    }

    fn role(&mut self, name: &str) -> Result<&mut Vec<Permission>> {
        self.roles.get_mut(name).ok_or(Refusal::ROLE_NOT_FOUND)
    }
}
