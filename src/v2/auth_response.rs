//! Decodes auth API responses.

use super::failure::RequestInfo;
use super::json_reader::{ReadError, ReadResult, Value};
use super::{failure, json_reader};
use crate::common::error::{Result, ServerError};
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::types::api_code;
use crate::types::role::RolePrefixes;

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
pub fn user_exists(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Option<String>> {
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
pub fn user_created(response: &HttpResponse, info: RequestInfo<'_>, user: &str) -> Result<bool> {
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
    json_reader::list(list, |entry| entry.get(field).unwrap_or(entry).text())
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
        _ if mentions("No root user") => "call etcd_auth_user_add for the user root first",
        _ if mentions("delete root user") => "disable auth first",
        _ if mentions("is root role") => "the role root may do everything and cannot be changed or removed",
        404 if mentions("Role") => "add it with etcd_auth_role_add; if a user has a role that is gone, revoke it",
        404 if mentions("User") => "etcd_auth_user_list shows the users",
        409 if mentions("Granting duplicate") => "it was granted already; none of the list was granted by this call",
        409 if mentions("Revoking ungranted") => "it is not granted; none of the list was revoked by this call",
        400 if mentions("Role not updated") => "none of the prefixes was granted with that permission",
        _ => "",
    }
}
