//! The headers that the application adds to every request, usually for a proxy. Their values count as secrets.

use std::sync::Arc;

use crate::common::error::{Error, Result};

/// nginx's default limit for one header, and gRPC's for all.
const MAX_BYTES: usize = 8 << 10;

/// HTTP, gRPC or etcd gives these a meaning on which the client relies. The same holds for names that begin with `grpc-`.
const RESERVED: [&str; 21] = [
    "accept-encoding",
    "authorization",
    "client-api-version",
    "connection",
    "content-encoding",
    "content-length",
    "content-type",
    "expect",
    "hasleader",
    "host",
    "http2-settings",
    "keep-alive",
    "proxy-authorization",
    "proxy-connection",
    "te",
    "token",
    "traceparent",
    "trailer",
    "transfer-encoding",
    "upgrade",
    "user-agent",
];

/// Names in lower case, each with its value.
#[derive(Clone, Default)]
pub struct ExtraHeaders(Option<Arc<[(String, String)]>>);

impl ExtraHeaders {
    pub const NONE: &ExtraHeaders = &ExtraHeaders(None);

    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().flat_map(|all| all.iter()).map(|(name, value)| (name.as_str(), value.as_str()))
    }

    /// Takes "NAME: VALUE", or several with a comma between them. Changes nothing if one is invalid.
    pub fn add_list(&mut self, list: &str) -> Result<()> {
        let mut headers: Vec<(&str, String)> = Vec::new();
        for piece in list.split(',') {
            let begins_header = piece.split_once(": ").is_some_and(|(name, _)| is_name(name.trim_matches(' ')));
            match (headers.last_mut(), piece.split_once(':')) {
                (Some((_, value)), _) if !begins_header => value.extend([",", piece]),
                (_, Some((name, value))) => headers.push((name.trim_matches(' '), value.to_owned())),
                (_, None) => return Err(invalid("a header has no colon; write it as NAME: VALUE")),
            }
        }
        let mut changed = self.clone();
        headers.iter().try_for_each(|(name, value)| changed.set(name, value))?;
        *self = changed;
        Ok(())
    }

    /// Replaces a header of the same name.
    pub fn set(&mut self, name: &str, value: &str) -> Result<()> {
        // Such a name is not shown, because it may be a value.
        if !is_name(name) {
            return Err(invalid("a name must have only letters, digits, '-', '_' and '.', and no line break"));
        }
        let name = name.to_ascii_lowercase();
        if name.starts_with("grpc-") || RESERVED.contains(&name.as_str()) {
            return Err(invalid(format_args!("'{name}' belongs to the protocol; choose another name")));
        }
        if !value.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic()) {
            return Err(invalid(format_args!("the value of '{name}' has a line break, or is not printable ASCII")));
        }
        let others = self.iter().filter(|(other, _)| *other != name);
        let all: Vec<_> = others.chain([(name.as_str(), value.trim())]).collect();
        if all.iter().map(|(name, value)| name.len() + value.len()).sum::<usize>() > MAX_BYTES {
            return Err(invalid(format_args!("together they must have at most {MAX_BYTES} bytes")));
        }
        let all = all.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        self.0 = Some(all);
        Ok(())
    }
}

/// What gRPC allows, which is less than HTTP does.
fn is_name(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}

fn invalid(why: impl std::fmt::Display) -> Error {
    Error::invalid_argument("headers", why)
}
