//! Builds auth API requests. They match the Go client's byte for byte, except for the password change.

use http::Method;

use super::{json_writer, segment};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::net::message::{JSON, Request};
use crate::types::role::Permission;

const ENABLE: &str = "/v2/auth/enable";
/// Requests to this path may contain a password.
pub const USERS: &str = "/v2/auth/users";
const ROLES: &str = "/v2/auth/roles";

/// A role that no user has. Granting and revoking it in one request changes no roles, but makes the server treat the
/// request as an update. A PUT with only a password would create a missing user.
const NO_ROLE: &str = "libetcd_client-no-such-role";

pub fn enable() -> Request {
    Request::write(Method::PUT, ENABLE.into(), None)
}

pub fn disable() -> Request {
    Request::write(Method::DELETE, ENABLE.into(), None)
}

pub fn status() -> Request {
    Request::get(ENABLE)
}

/// Creates the user, or overwrites its password.
pub fn user_put(user: &str, password: &str) -> Result<Request> {
    let path = segment::path("user", USERS, user)?;
    let [name, password] = [json_writer::string(user)?, json_writer::string(require_password(password)?)?];
    Ok(Request::write(Method::PUT, path, Some(format!("{{\"user\":{name},\"password\":{password},\"roles\":null}}"))))
}

pub fn user_change_password(user: &str, password: &str) -> Result<Request> {
    let path = segment::path("user", USERS, user)?;
    let [name, password] = [json_writer::string(user)?, json_writer::string(require_password(password)?)?];
    let role = json_writer::list([NO_ROLE])?;
    let body = format!("{{\"user\":{name},\"password\":{password},\"roles\":null,\"grant\":{role},\"revoke\":{role}}}");
    Ok(Request::write(Method::PUT, path, Some(body)))
}

pub fn user_remove(user: &str) -> Result<Request> {
    Ok(Request::write(Method::DELETE, segment::path("user", USERS, user)?, None))
}

pub fn user_get(user: &str) -> Result<Request> {
    Ok(Request::get(segment::path("user", USERS, user)?))
}

pub fn user_list() -> Request {
    // Go sends a content type although there is no body.
    Request { content_type: Some(JSON), ..Request::get(USERS) }
}

pub fn user_grant(user: &str, roles: &[impl AsRef<str>]) -> Result<Request> {
    reject_empty_entry("roles", roles, "etcd would crash in every request that asks for users")?;
    user_update(user, "grant", roles)
}

pub fn user_revoke(user: &str, roles: &[impl AsRef<str>]) -> Result<Request> {
    user_update(user, "revoke", roles)
}

fn user_update(user: &str, verb: &str, roles: &[impl AsRef<str>]) -> Result<Request> {
    let path = segment::path("user", USERS, user)?;
    reject_empty("roles", roles)?;
    let (name, roles) = (json_writer::string(user)?, json_writer::list(roles.iter().map(AsRef::as_ref))?);
    let parts = ["{\"user\":", &name, ",\"roles\":null,\"", verb, "\":", &roles, "}"];
    Ok(Request::write(Method::PUT, path, Some(memory::concat(&parts, "a request")?)))
}

pub fn role_add(role: &str) -> Result<Request> {
    role_put(segment::path("role", ROLES, role)?, role, &[])
}

pub fn role_remove(role: &str) -> Result<Request> {
    Ok(Request::write(Method::DELETE, segment::path("role", ROLES, role)?, None))
}

pub fn role_get(role: &str) -> Result<Request> {
    Ok(Request::get(segment::path("role", ROLES, role)?))
}

pub fn role_list() -> Request {
    Request { content_type: Some(JSON), ..Request::get(ROLES) }
}

pub fn role_grant(role: &str, prefixes: &[impl AsRef<str>], permission: Permission) -> Result<Request> {
    reject_empty_entry("prefixes", prefixes, "etcd would crash in every request that it checks against it")?;
    role_update(role, "grant", prefixes, permission)
}

pub fn role_revoke(role: &str, prefixes: &[impl AsRef<str>], permission: Permission) -> Result<Request> {
    role_update(role, "revoke", prefixes, permission)
}

/// Rejects an empty list, because etcd would read the request as the creation of the role.
fn role_update(role: &str, verb: &str, prefixes: &[impl AsRef<str>], permission: Permission) -> Result<Request> {
    let path = segment::path("role", ROLES, role)?;
    reject_empty("prefixes", prefixes)?;
    let list = json_writer::list(prefixes.iter().map(AsRef::as_ref))?;
    let read = if permission.reads() { &list } else { "null" };
    let write = if permission.writes() { &list } else { "null" };
    role_put(path, role, &[",\"", verb, "\":{\"kv\":{\"read\":", read, ",\"write\":", write, "}}"])
}

fn role_put(path: String, role: &str, change: &[&str]) -> Result<Request> {
    let name = json_writer::string(role)?;
    let none = "{\"kv\":{\"read\":null,\"write\":null}}";
    let parts = [&["{\"role\":", &name, ",\"permissions\":", none], change, &["}"]].concat();
    Ok(Request::write(Method::PUT, path, Some(memory::concat(&parts, "a request")?)))
}

fn require_password(password: &str) -> Result<&str> {
    match password {
        "" => Err(Error::invalid_argument("password", "is empty; etcd has no users without a password")),
        password => Ok(password),
    }
}

fn reject_empty(argument: &str, list: &[impl AsRef<str>]) -> Result<()> {
    match list {
        [] => Err(Error::invalid_argument(argument, "the list is empty; there is nothing to grant or revoke")),
        _ => Ok(()),
    }
}

/// An empty entry can be revoked, if another client granted it, but not granted.
fn reject_empty_entry(argument: &str, list: &[impl AsRef<str>], consequence: &str) -> Result<()> {
    match list.iter().position(|entry| entry.as_ref().is_empty()) {
        Some(number) => {
            Err(Error::invalid_argument(argument, format_args!("string {number} of the list is empty; {consequence}")))
        }
        None => Ok(()),
    }
}
