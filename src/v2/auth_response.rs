//! What the auth API answers.

use super::failure::RequestInfo;
use super::json_reader::{Read, Unread, Value};
use super::{failure, json_reader};
use crate::common::error::{Result, ServerError};
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::types::api_code;
use crate::types::role::RolePrefixes;

/// A success that has no body; whoever sends one that is no JSON is not etcd.
pub fn done(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<()> {
    accept(answer, asked, &[200, 201])?;
    if answer.body.trim_ascii().is_empty() {
        return Ok(());
    }
    failure::read(answer, asked, &"", |_| Ok(()))
}

pub fn is_enabled(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<bool> {
    accept(answer, asked, &[200])?;
    failure::read(answer, asked, &"it does not say whether auth is enabled", |body| {
        body.get("enabled").and_then(Value::flag).ok_or(Unread::Missing)
    })
}

/// The endpoint that knows the user; None when there is no such user.
pub fn user_exists(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Option<String>> {
    let exists = || Some(asked.endpoint.to_owned());
    match roles_of_user(answer, asked) {
        Ok(_) => Ok(exists()),
        Err(error) if error.is_user_not_found() => Ok(None),
        // The user is there, but one of its roles is not.
        Err(error) if error.is_role_not_found() => Ok(exists()),
        Err(error) => Err(error),
    }
}

/// Whether the user was made: 201. A 200 says that there was one already.
pub fn user_made(answer: &HttpResponse, asked: RequestInfo<'_>, user: &str) -> Result<bool> {
    accept(answer, asked, &[200, 201])?;
    names(answer, asked, "user", user)?;
    Ok(answer.http_status == 201)
}

pub fn user_changed(answer: &HttpResponse, asked: RequestInfo<'_>, user: &str) -> Result<()> {
    accept(answer, asked, &[200])?;
    names(answer, asked, "user", user)
}

pub fn role_made(answer: &HttpResponse, asked: RequestInfo<'_>, role: &str) -> Result<()> {
    accept(answer, asked, &[200, 201])?;
    names(answer, asked, "role", role)
}

pub fn role_changed(answer: &HttpResponse, asked: RequestInfo<'_>, role: &str) -> Result<()> {
    accept(answer, asked, &[200])?;
    names(answer, asked, "role", role)
}

pub fn roles_of_user(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Vec<String>> {
    accept(answer, asked, &[200])?;
    failure::read(answer, asked, &"it is no user with roles", |body| {
        body.get("user").filter(|user| user.is_string()).ok_or(Unread::Missing)?;
        names_in(body.get("roles"), "role")
    })
}

pub fn users(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Vec<String>> {
    collection(answer, asked, "users", "user")
}

pub fn roles(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Vec<String>> {
    collection(answer, asked, "roles", "role")
}

pub fn prefixes_of_role(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<RolePrefixes> {
    accept(answer, asked, &[200])?;
    failure::read(answer, asked, &"it is no role with permissions", |body| {
        let permissions = body.get("permissions").and_then(|permissions| permissions.get("kv"));
        let kv = permissions.ok_or(Unread::Missing)?;
        Ok(RolePrefixes { read: names_in(kv.get("read"), "prefix")?, write: names_in(kv.get("write"), "prefix")? })
    })
}

fn collection(answer: &HttpResponse, asked: RequestInfo<'_>, plural: &str, singular: &str) -> Result<Vec<String>> {
    accept(answer, asked, &[200])?;
    failure::read(answer, asked, &format_args!("it is no list of {plural}"), |body| {
        names_in(body.get(plural), singular)
    })
}

/// The names in a list of names, as the first etcds with auth send it, or of objects that have one.
fn names_in(list: Option<Value<'_>>, field: &str) -> Read<Vec<String>> {
    json_reader::list(list, |entry| entry.get(field).unwrap_or(entry).text())
}

/// A success names what was changed; another body is not etcd's.
fn names(answer: &HttpResponse, asked: RequestInfo<'_>, field: &str, name: &str) -> Result<()> {
    failure::read(answer, asked, &format_args!("it does not name the {field}"), |body| {
        body.get(field).filter(|named| named.is_text(name)).map(drop).ok_or(Unread::Missing)
    })
}

fn accept(answer: &HttpResponse, asked: RequestInfo<'_>, success: &[u16]) -> Result<()> {
    match success.contains(&answer.http_status) {
        true => Ok(()),
        false => Err(failure::refusal_in_words(answer, asked, Status::Auth, advice)),
    }
}

fn advice(http_status: u16, server: &ServerError) -> &'static str {
    let said = |words: &str| server.message.contains(words);
    match http_status {
        401 => api_code::NEEDS_ROOT,
        _ if said("No root user") => "call etcd_auth_user_add for the user root first",
        _ if said("delete root user") => "disable auth first",
        _ if said("is root role") => "the role root may do everything and cannot be changed or removed",
        404 if said("Role") => "add it with etcd_auth_role_add; if a user has a role that is gone, revoke it",
        404 if said("User") => "etcd_auth_user_list shows the users",
        409 if said("Granting duplicate") => "it was granted already; none of the list was granted by this call",
        409 if said("Revoking ungranted") => "it is not granted; none of the list was revoked by this call",
        400 if said("Role not updated") => "none of the prefixes was granted with that permission",
        _ => "",
    }
}
