//! The headers that the application adds to every request, usually for a proxy. Their values count as secrets,
//! except that of `host`, which names the server in place of the endpoint's own host.

use std::sync::Arc;

use http::uri::Authority;

use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::secrets::REDACTED;

/// nginx's default limit for one header, and gRPC's for all.
const MAX_BYTES: usize = 8 << 10;

/// HTTP, gRPC or etcd gives these a meaning on which the client relies. The same holds for names that begin with `grpc-`.
const RESERVED: [&str; 19] = [
    "accept-encoding",
    "client-api-version",
    "connection",
    "content-encoding",
    "content-length",
    "content-type",
    "expect",
    "hasleader",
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

/// The headers of a client, which its open connections share so that the application can replace them.
#[derive(Clone, Default)]
pub struct CurrentHeaders(Arc<Mutex<ExtraHeaders>>);

impl CurrentHeaders {
    pub fn new(headers: ExtraHeaders) -> CurrentHeaders {
        CurrentHeaders(Arc::new(Mutex::new(headers)))
    }

    pub fn get(&self) -> ExtraHeaders {
        self.0.lock().clone()
    }

    /// Changes nothing if `change` fails.
    pub fn change(&self, change: impl FnOnce(&mut ExtraHeaders) -> Result<()>) -> Result<()> {
        let mut current = self.0.lock();
        let mut changed = current.clone();
        change(&mut changed).map(|()| *current = changed)
    }
}

impl ExtraHeaders {
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().flat_map(|all| all.iter()).map(|(name, value)| (name.as_str(), value.as_str()))
    }

    pub fn host(&self) -> Option<&str> {
        self.iter().find_map(|(name, value)| (name == "host").then_some(value))
    }

    /// All but `host`.
    pub fn secret(&self) -> impl Iterator<Item = (&str, &str)> {
        self.iter().filter(|(name, _)| *name != "host")
    }

    pub fn shown(&self) -> String {
        let shown = |(name, value)| format!("{name}: {}", if name == "host" { value } else { REDACTED });
        self.iter().map(shown).collect::<Vec<_>>().join(", ")
    }

    pub fn has_authorization(&self) -> bool {
        self.iter().any(|(name, _)| name == "authorization")
    }

    /// A login takes that header over v2, and etcd reads a token from it over v3.
    pub fn refuse_second_login(&self, has_credentials: bool) -> Result<()> {
        match has_credentials && self.has_authorization() {
            true => {
                Err(invalid("'authorization' cannot be combined with a user name or a token; leave one of them out"))
            }
            false => Ok(()),
        }
    }

    pub fn remove(&mut self, name: &str) -> Result<()> {
        let name = checked_name(name)?;
        let others = self.iter().filter(|(other, _)| *other != name);
        let others: Arc<[_]> = others.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        self.0 = Some(others).filter(|others| !others.is_empty());
        Ok(())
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
        let name = checked_name(name)?;
        if !value.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic()) {
            return Err(invalid(format_args!("the value of '{name}' has a line break, or is not printable ASCII")));
        }
        if value.trim() == REDACTED {
            return Err(invalid(format_args!(
                "'{name}' is ***, which a description shows in place of a secret; give its value"
            )));
        }
        if name == "host" && (value.contains('@') || value.trim().parse::<Authority>().is_err()) {
            return Err(invalid("'host' must be a host name, with a port or without"));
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

/// Returns it in lower case.
fn checked_name(name: &str) -> Result<String> {
    // Such a name is not shown, because it may be a value.
    if !is_name(name) {
        return Err(invalid("a name must have only letters, digits, '-', '_' and '.', and no line break"));
    }
    let name = name.to_ascii_lowercase();
    if name.starts_with("grpc-") || RESERVED.contains(&name.as_str()) {
        return Err(invalid(format_args!("'{name}' belongs to the protocol; choose another name")));
    }
    Ok(name)
}

/// What gRPC allows, which is less than HTTP does.
fn is_name(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}

fn invalid(why: impl std::fmt::Display) -> Error {
    Error::invalid_argument("headers", why)
}
