//! etcd's v2 error codes, with their messages and advice for the user.

use std::borrow::Cow;

use crate::common::error::{Error, ServerError, one_line};
use crate::common::status::Status;

pub const UNAUTHORIZED: i32 = 110;
pub const INVALID_FORM: i32 = 210;
pub const RAFT_INTERNAL: i32 = 300;
pub const LEADER_ELECT: i32 = 301;

/// etcd's message for the code, or an empty string if it is not listed.
pub fn message(code: i32) -> &'static str {
    match code {
        100 => "Key not found",
        101 => "Compare failed",
        102 => "Not a file",
        104 => "Not a directory",
        105 => "Key already exists",
        107 => "Root is read only",
        108 => "Directory not empty",
        110 => "The request requires user authentication",
        211 => "Value provided on refresh",
        212 => "A TTL must be provided on refresh",
        300 => "Raft Internal Error",
        301 => "During Leader Election",
        401 => "The event in requested index is outdated and cleared",
        _ => "",
    }
}

/// The HTTP status that v2 sends with the code.
pub fn http_status(code: i32) -> u16 {
    match code {
        100 => 404,
        101 | 105 => 412,
        102 | 108 => 403,
        110 => 401,
        300 | 301 => 500,
        _ => 400,
    }
}

/// Advice for the user. Empty if etcd's message is enough.
pub fn advice(code: i32) -> &'static str {
    match code {
        101 => "the key is not what it was compared with; read it again",
        102 => "the key is a directory",
        104 => "a part of the path is a file",
        105 => "the write was for a missing key only; read what is there",
        107 => "the root cannot be written or deleted",
        108 => "delete it recursively, or its children first",
        110 => "check user name, password and the role's permissions",
        210 => "the value is probably larger than etcd's limit of 10 MiB, encoded",
        211 => "a refresh must have an empty value",
        212 => "a refresh needs a TTL",
        300 => "the cluster could not decide in time; the write may still happen",
        301 => "the cluster is electing a leader; try again in a second",
        401 => "read the current state and watch from its index on, or set the watcher's resync option",
        _ => "",
    }
}

/// The error for a refusal by the key store, over either API.
pub fn store_refusal(server: ServerError, endpoint: &str) -> Error {
    Error::new(Status::Api, api_message(&server, endpoint)).with_server(server).at(endpoint)
}

/// The advice for "Insufficient credentials", which etcd reports for missing, unknown and unprivileged users alike.
pub const NEEDS_ROOT_ADVICE: &str = "auth is enabled and this call needs a user with the role root: \
                              check name and password that «etcd_config_set_credentials» got";

fn api_message(server: &ServerError, endpoint: &str) -> String {
    let advice = advice(server.code);
    let separator = if advice.is_empty() { "" } else { "; " };
    format!("{} at {endpoint}{separator}{advice}", format_server_error(server))
}

/// Formats an etcd error as Go does: `100: Key not found (/foo) [18]`.
pub fn format_server_error(server: &ServerError) -> String {
    let code = if server.code == 0 { String::new() } else { format!("{}: ", server.code) };
    let cause = if server.cause.is_empty() { String::new() } else { format!(" ({})", truncated(&server.cause)) };
    let index = if server.code == 0 { String::new() } else { format!(" [{}]", server.index) };
    one_line(&format!("{code}{}{cause}{index}", truncated(&server.message)))
}

/// The cause of a failed comparison contains the whole value. Messages truncate it; the error's fields keep all of it.
fn truncated(text: &str) -> Cow<'_, str> {
    const MAX_BYTES: usize = 16 << 10;
    match text.as_bytes().get(..MAX_BYTES) {
        Some(prefix) => format!("{}... ({} bytes)", String::from_utf8_lossy(prefix), text.len()).into(),
        None => text.into(),
    }
}
