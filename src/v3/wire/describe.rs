//! Says what an encoded request asks for, for the message of its refusal. It names keys, and never a value or password.

use super::method;
use super::reader::{Field, Reader};
use crate::common::error::{MAX_SHOWN, Quoted};
use crate::net::grpc::message::PREFIX_LEN;
use crate::types::kv::range::UNBOUNDED;

/// The words after "may not". The keys are those in the store, which a role has to cover.
pub fn request(method: &str, message: &[u8]) -> String {
    let message = message.get(PREFIX_LEN..).unwrap_or_default();
    match method {
        method::RANGE => operation(1, message),
        method::PUT => operation(2, message),
        method::DELETE_RANGE => operation(3, message),
        method::TXN => {
            let mut operations = Vec::new();
            add_operations(message, &mut operations);
            let more = if operations.len() > MAX_SHOWN { ", and more" } else { "" };
            operations.truncate(MAX_SHOWN);
            format!("run a transaction ({}{more})", operations.join(", "))
        }
        _ => format!("call {}", method.rsplit('/').next().unwrap_or(method)),
    }
}

/// One key, or a range.
pub fn keys(key: &[u8], end: &[u8]) -> String {
    let is_prefix = matches!((key.split_last(), end.split_last()),
        (Some((last, start)), Some((next, same))) if start == same && last.checked_add(1) == Some(*next));
    match end {
        [] => Quoted(key).to_string(),
        UNBOUNDED if key == UNBOUNDED => "all keys".to_owned(),
        UNBOUNDED => format!("the keys from {} on", Quoted(key)),
        _ if is_prefix => format!("the prefix {}", Quoted(key)),
        _ => format!("the keys from {} to {}", Quoted(key), Quoted(end)),
    }
}

/// `kind` is the number of its field in a `RequestOp`.
fn operation(kind: u64, message: &[u8]) -> String {
    match kind {
        1 => format!("get {}", keys(field(message, 1), field(message, 2))),
        2 => format!("put {}", keys(field(message, 1), b"")),
        _ => format!("delete {}", keys(field(message, 1), field(message, 2))),
    }
}

/// Adds the different operations of a `TxnRequest`, and stops at one more than is shown.
fn add_operations(txn: &[u8], operations: &mut Vec<String>) {
    for (number, content) in fields(txn) {
        if operations.len() > MAX_SHOWN {
            return;
        }
        let text = match (number, fields(content).next()) {
            (1, _) => format!("compare {}", keys(field(content, 3), field(content, 64))),
            (_, Some((4, nested))) => {
                add_operations(nested, operations);
                continue;
            }
            (_, Some((kind, request))) => operation(kind, request),
            (_, None) => continue,
        };
        if !operations.contains(&text) {
            operations.push(text);
        }
    }
}

fn field(message: &[u8], wanted: u64) -> &[u8] {
    fields(message).find(|(number, _)| *number == wanted).map_or(&[], |(_, content)| content)
}

/// The fields that hold bytes or a message.
fn fields(message: &[u8]) -> impl Iterator<Item = (u64, &[u8])> {
    let mut reader = Reader::new(message);
    std::iter::from_fn(move || reader.as_mut()?.field()).filter_map(|(number, field)| match field {
        Field::Delimited(content) => Some((number, content.span().of(message))),
        Field::Number(_) | Field::Fixed => None,
    })
}
