//! What a directory's TTL cannot do over v3, each with its reason. None of these calls has changed a key.

use super::call::KeysCall;
use super::refused;
use crate::common::error::{Error, Quoted};
use crate::common::status::Status;
use crate::net::grpc::status::Refusal;
use crate::v3::endpoint_attempt::AttemptError;
use crate::v3::refusal_code::RefusalCode;

pub fn key_outlasts_directory(call: KeysCall<'_>, directory: &[u8], seconds: i64) -> AttemptError {
    unsupported(format!(
        "over v3 a key cannot have a longer TTL than its directory, and {} has {seconds} s; give the key at most that, or no \
         TTL, so that it expires with the directory",
        name_of(call, directory)
    ))
}

pub fn directory_ends_first(call: KeysCall<'_>, file: &[u8], seconds: i64) -> AttemptError {
    unsupported(format!(
        "over v3 a directory cannot have a shorter TTL than a key in it, and {} has {seconds} s; give {} at least that, or \
         first shorten or remove the key's TTL",
        name_of(call, file),
        own_name(call)
    ))
}

pub fn inside_another(call: KeysCall<'_>, outer: &[u8]) -> AttemptError {
    unsupported(format!(
        "over v3 a directory cannot have a TTL inside another that has one, and {} has; leave out the TTL, so that the \
         inner directory expires with that one",
        name_of(call, outer)
    ))
}

pub fn around_another(call: KeysCall<'_>, inner: &[u8]) -> AttemptError {
    unsupported(format!(
        "over v3 a directory cannot have a TTL around another that has one, so {} gets none; first remove the TTL of {}",
        own_name(call),
        name_of(call, inner)
    ))
}

pub fn foreign_lease(call: KeysCall<'_>, key: &[u8]) -> AttemptError {
    unsupported(format!(
        "{} cannot get a TTL, because {} is on the lease of a v3 program and would not expire with it; first delete that key, \
         or set it with the keys API",
        own_name(call),
        name_of(call, key)
    ))
}

pub fn too_many_keys(call: KeysCall<'_>, limit: usize) -> AttemptError {
    move_is_too_large(call, &format!("it has more than {limit}"))
}

/// Explains etcd's refusal of a move for its size, and passes on any other error.
pub fn if_too_large(call: KeysCall<'_>, attempt_error: AttemptError) -> AttemptError {
    let AttemptError::Refused(refusal) = &attempt_error else { return attempt_error };
    if RefusalCode::TooManyOps.is(refusal) {
        return move_is_too_large(call, "etcd's --max-txn-ops does not allow that");
    }
    if RefusalCode::RequestTooLarge.is(refusal) {
        return move_is_too_large(call, "their names exceed etcd's --max-request-bytes");
    }
    attempt_error
}

fn move_is_too_large(call: KeysCall<'_>, why: &str) -> AttemptError {
    unsupported(format!(
        "to add, change or remove the TTL of {} over v3, one transaction has to name all its keys without a TTL of their own, \
         and {why}; give a directory its TTL when you create it, and refresh it with the same one",
        own_name(call)
    ))
}

pub fn too_deep(call: KeysCall<'_>) -> AttemptError {
    let limit = u8::MAX;
    unsupported(format!("over v3 only the upper {limit} levels can have a TTL; move {} upwards", own_name(call)))
}

pub fn keeps_changing(call: KeysCall<'_>, tries: u32) -> AttemptError {
    let text = format!(
        "the TTL of {} is unchanged, because others have written in that directory during every try ({tries} in all); \
         repeat the call when it is less busy, or give a directory its TTL when you create it",
        own_name(call)
    );
    Error::new(Status::Timeout, text).at(call.attempt.endpoint.url()).into()
}

/// The advice names no further rights, because they would open the keys of others.
pub fn writer_sees_only_a_part(call: KeysCall<'_>, refusal: &Refusal, directory: &[u8]) -> AttemptError {
    let Some(store_error) = refused::unauthorized(refusal) else { return AttemptError::Refused(refusal.clone()) };
    let error = store_error.at(call.attempt.endpoint, 0).with_grpc_code(refusal.code.0);
    let text = format!(
        "{}; {} has a TTL, so over v3 only a user who may read and write all of it can write {}; have that TTL removed, or \
         keep this key elsewhere",
        error.message(),
        name_of(call, directory),
        own_name(call)
    );
    error.with_message(text).into()
}

fn unsupported(text: String) -> AttemptError {
    Error::new(Status::Unsupported, text).into()
}

fn own_name(call: KeysCall<'_>) -> String {
    Quoted(call.tree_key.key().as_bytes()).to_string()
}

/// A flat key as the client's calls name it, unless it lies above their root.
fn name_of(call: KeysCall<'_>, flat: &[u8]) -> String {
    let name = flat.strip_suffix(b"/").unwrap_or(flat);
    match name.strip_prefix(call.root.as_bytes()) {
        Some(below) if !below.is_empty() => Quoted(below).to_string(),
        _ => format!("the v3 prefix {}", Quoted(flat)),
    }
}
