//! The requests and responses of the auth API. The requests match the Go client's byte for byte, except for the
//! password change. The request that adds a user also overwrites the password of an existing one, so `add_user` asks
//! first.

use http::Method;

use super::call::run_and_decode;
use super::failure::RequestInfo;
use super::json::{ReadError, ReadResult, Value};
use super::{failure, json, segment};
use crate::cluster::caller::Caller;
use crate::common::error::{Error, Outcome, Result, ServerError};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, JSON, Request};
use crate::types::api_code;
use crate::types::role::{Permission, RolePrefixes};

const ENABLE: &str = "/v2/auth/enable";
/// Requests to this path may contain a password.
pub const USERS: &str = "/v2/auth/users";
const ROLES: &str = "/v2/auth/roles";

/// A role that no user has. Granting and revoking it in one request changes no roles, but makes the server treat the
/// request as an update. A PUT with only a password would create a missing user.
const NO_ROLE: &str = "libetcd_client-no-such-role";

pub fn enable_request() -> Request {
    Request::write(Method::PUT, ENABLE.into(), None)
}

pub fn disable_request() -> Request {
    Request::write(Method::DELETE, ENABLE.into(), None)
}

pub fn status_request() -> Request {
    Request::get(ENABLE)
}

/// Creates the user, or overwrites its password.
pub fn user_put_request(user: &str, password: &str) -> Result<Request> {
    let path = segment::path("user", USERS, user)?;
    let [name, password] = [json::write_string(user)?, json::write_string(require_password(password)?)?];
    Ok(password_put(path, format!("{{\"user\":{name},\"password\":{password},\"roles\":null}}")))
}

pub fn user_change_password_request(user: &str, password: &str) -> Result<Request> {
    let path = segment::path("user", USERS, user)?;
    let [name, password] = [json::write_string(user)?, json::write_string(require_password(password)?)?];
    let role = json::write_list([NO_ROLE])?;
    let body = format!("{{\"user\":{name},\"password\":{password},\"roles\":null,\"grant\":{role},\"revoke\":{role}}}");
    Ok(password_put(path, body))
}

fn password_put(path: String, body: String) -> Request {
    Request { has_password: true, ..Request::write(Method::PUT, path, Some(body)) }
}

pub fn user_remove_request(user: &str) -> Result<Request> {
    Ok(Request::write(Method::DELETE, segment::path("user", USERS, user)?, None))
}

pub fn user_get_request(user: &str) -> Result<Request> {
    Ok(Request::get(segment::path("user", USERS, user)?))
}

pub fn user_list_request() -> Request {
    // Go sends a content type although there is no body.
    Request { content_type: Some(JSON), ..Request::get(USERS) }
}

pub fn user_grant_request(user: &str, roles: &[impl AsRef<str>]) -> Result<Request> {
    reject_empty_entry("roles", roles, "etcd would crash in every request that asks for users")?;
    user_update(user, "grant", roles)
}

pub fn user_revoke_request(user: &str, roles: &[impl AsRef<str>]) -> Result<Request> {
    user_update(user, "revoke", roles)
}

fn user_update(user: &str, verb: &str, roles: &[impl AsRef<str>]) -> Result<Request> {
    let path = segment::path("user", USERS, user)?;
    reject_empty("roles", roles)?;
    let (name, roles) = (json::write_string(user)?, json::write_list(roles.iter().map(AsRef::as_ref))?);
    let parts = ["{\"user\":", &name, ",\"roles\":null,\"", verb, "\":", &roles, "}"];
    Ok(Request::write(Method::PUT, path, Some(memory::concat(&parts, "a request")?)))
}

pub fn role_add_request(role: &str) -> Result<Request> {
    role_put(segment::path("role", ROLES, role)?, role, &[])
}

pub fn role_remove_request(role: &str) -> Result<Request> {
    Ok(Request::write(Method::DELETE, segment::path("role", ROLES, role)?, None))
}

pub fn role_get_request(role: &str) -> Result<Request> {
    Ok(Request::get(segment::path("role", ROLES, role)?))
}

pub fn role_list_request() -> Request {
    Request { content_type: Some(JSON), ..Request::get(ROLES) }
}

pub fn role_grant_request(role: &str, prefixes: &[impl AsRef<str>], permission: Permission) -> Result<Request> {
    reject_empty_entry("prefixes", prefixes, "etcd would crash in every request that it checks against it")?;
    role_update(role, "grant", prefixes, permission)
}

pub fn role_revoke_request(role: &str, prefixes: &[impl AsRef<str>], permission: Permission) -> Result<Request> {
    role_update(role, "revoke", prefixes, permission)
}

/// Rejects an empty list, because etcd would read the request as the creation of the role.
fn role_update(role: &str, verb: &str, prefixes: &[impl AsRef<str>], permission: Permission) -> Result<Request> {
    let path = segment::path("role", ROLES, role)?;
    reject_empty("prefixes", prefixes)?;
    let list = json::write_list(prefixes.iter().map(AsRef::as_ref))?;
    let read = if permission.reads() { &list } else { "null" };
    let write = if permission.writes() { &list } else { "null" };
    role_put(path, role, &[",\"", verb, "\":{\"kv\":{\"read\":", read, ",\"write\":", write, "}}"])
}

fn role_put(path: String, role: &str, change: &[&str]) -> Result<Request> {
    let name = json::write_string(role)?;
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

/// Decodes a success that needs no body. A body that is not JSON does not come from etcd.
pub fn expect_success(response: &HttpResponse, info: RequestInfo<'_>) -> Result<()> {
    expect_status(response, info, &[200, 201])?;
    if response.body.trim_ascii().is_empty() {
        return Ok(());
    }
    failure::read(response, info, &"", |_| Ok(()))
}

pub fn is_enabled(response: &HttpResponse, info: RequestInfo<'_>) -> Result<bool> {
    expect_status(response, info, &[200])?;
    failure::read(response, info, &"it does not say whether auth is enabled", |body| {
        body.get("enabled").and_then(Value::as_bool).ok_or(ReadError::Missing)
    })
}

/// Returns the endpoint that knows the user, or None if there is no such user.
fn user_exists(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Option<String>> {
    let exists = || Some(info.endpoint.to_owned());
    match roles_of_user(response, info) {
        Ok(_) => Ok(exists()),
        Err(error) if error.is_user_not_found() => Ok(None),
        // The user exists, but one of its roles does not.
        Err(error) if error.is_role_not_found() => Ok(exists()),
        Err(error) => Err(error),
    }
}

/// True if the user was created (201), false if it already existed (200).
fn user_created(response: &HttpResponse, info: RequestInfo<'_>, user: &str) -> Result<bool> {
    expect_status(response, info, &[200, 201])?;
    expect_name(response, info, "user", user)?;
    Ok(response.http_status == 201)
}

pub fn user_changed(response: &HttpResponse, info: RequestInfo<'_>, user: &str) -> Result<()> {
    expect_status(response, info, &[200])?;
    expect_name(response, info, "user", user)
}

pub fn role_created(response: &HttpResponse, info: RequestInfo<'_>, role: &str) -> Result<()> {
    expect_status(response, info, &[200, 201])?;
    expect_name(response, info, "role", role)
}

pub fn role_changed(response: &HttpResponse, info: RequestInfo<'_>, role: &str) -> Result<()> {
    expect_status(response, info, &[200])?;
    expect_name(response, info, "role", role)
}

pub fn roles_of_user(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Vec<String>> {
    expect_status(response, info, &[200])?;
    failure::read(response, info, &"it is no user with roles", |body| {
        body.get("user").filter(|user| user.is_string()).ok_or(ReadError::Missing)?;
        names_in(body.get("roles"), "role")
    })
}

pub fn users(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Vec<String>> {
    collection(response, info, "users", "user")
}

pub fn roles(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Vec<String>> {
    collection(response, info, "roles", "role")
}

pub fn prefixes_of_role(response: &HttpResponse, info: RequestInfo<'_>) -> Result<RolePrefixes> {
    expect_status(response, info, &[200])?;
    failure::read(response, info, &"it is no role with permissions", |body| {
        let permissions = body.get("permissions").and_then(|permissions| permissions.get("kv"));
        let kv = permissions.ok_or(ReadError::Missing)?;
        Ok(RolePrefixes { read: names_in(kv.get("read"), "prefix")?, write: names_in(kv.get("write"), "prefix")? })
    })
}

fn collection(response: &HttpResponse, info: RequestInfo<'_>, plural: &str, singular: &str) -> Result<Vec<String>> {
    expect_status(response, info, &[200])?;
    failure::read(response, info, &format_args!("it is no list of {plural}"), |body| {
        names_in(body.get(plural), singular)
    })
}

/// Reads a list of names (sent by the first etcd versions with auth) or of objects with the name in `field`.
fn names_in(list: Option<Value<'_>>, field: &str) -> ReadResult<Vec<String>> {
    json::list(list, |entry| entry.get(field).unwrap_or(entry).text())
}

/// Checks that the body names the changed user or role, as etcd's responses do.
fn expect_name(response: &HttpResponse, info: RequestInfo<'_>, field: &str, name: &str) -> Result<()> {
    failure::read(response, info, &format_args!("it does not name the {field}"), |body| {
        body.get(field).filter(|named| named.is_text(name)).map(drop).ok_or(ReadError::Missing)
    })
}

fn expect_status(response: &HttpResponse, info: RequestInfo<'_>, success: &[u16]) -> Result<()> {
    match success.contains(&response.http_status) {
        true => Ok(()),
        false => Err(failure::refusal_without_code(response, info, Status::Auth, advice)),
    }
}

fn advice(http_status: u16, server: &ServerError) -> &'static str {
    let mentions = |text: &str| server.message.contains(text);
    match http_status {
        401 => api_code::NEEDS_ROOT_ADVICE,
        _ if mentions("No root user") => "call «etcd_auth_user_add» for the user root first",
        _ if mentions("delete root user") => "disable auth first",
        _ if mentions("is root role") => "the role root may do everything and cannot be changed or removed",
        404 if mentions("Role") => "add it with «etcd_auth_role_add»; if a user has a role that is gone, revoke it",
        404 if mentions("User") => "«etcd_auth_user_list» shows the users",
        409 if mentions("Granting duplicate") => "it was granted already; none of the list was granted by this call",
        409 if mentions("Revoking ungranted") => "it is not granted; none of the list was revoked by this call",
        400 if mentions("Role not updated") => "none of the prefixes was granted with that permission",
        _ => "",
    }
}

/// Reads the user first, because the PUT would overwrite an existing user's password. Only a 201 proves that this call
/// created the user: another client may have done so since the read, or the read may have hit a lagging member.
pub async fn add_user(caller: Caller, user: String, get: Request, put: Request) -> Result<()> {
    let caller = caller.with_shared_deadline();
    if let Some(endpoint) = run_and_decode(caller.clone(), get, user_exists).await? {
        let text = format!(
            "auth: User {user} already exists at {endpoint}; its password was kept: \
             change it with «etcd_auth_user_change_password»"
        );
        return Err(already_exists(&user, text, &endpoint).with_http_status(409));
    }
    run_and_decode(caller, put, move |response, info| match user_created(response, info, &user)? {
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
         has replaced its password: agree on one, and set it with «etcd_auth_user_change_password»",
        info.endpoint
    );
    already_exists(user, text, info.endpoint).with_outcome(Outcome::Applied)
}
