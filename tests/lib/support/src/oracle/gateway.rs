//! etcd's JSON gateway: bytes in base64, numbers of 64 bits as text, and zeros left out.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use super::{Answer, Oracle};

/// Asks one server, as the oracle's user.
pub(super) struct Gateway<'a> {
    oracle: &'a Oracle,
    token: Option<String>,
}

/// Why there is nothing to tell.
pub(super) enum Stop {
    /// The server refused, and this is what v2 would have said.
    Refused(Answer),
    Silent(reqwest::Error),
}

impl From<reqwest::Error> for Stop {
    fn from(error: reqwest::Error) -> Self {
        Stop::Silent(error)
    }
}

impl<'a> Gateway<'a> {
    pub(super) fn enter(oracle: &'a Oracle) -> Result<Self, Stop> {
        let mut gateway = Self { oracle, token: None };
        if let Some((user, password)) = &oracle.credentials {
            let answer = gateway.request("/v3/auth/authenticate", &json!({ "name": user, "password": password }))?;
            gateway.token = match answer.status {
                200 => answer.json()["token"].as_str().map(String::from),
                _ if answer.text().contains("authentication is not enabled") => None,
                _ => return Err(Stop::Refused(Answer { status: 401, ..answer })),
            };
        }
        Ok(gateway)
    }

    /// What the server says to a request that it grants.
    pub(super) fn ask(&self, path: &str, body: &Value) -> Result<Value, Stop> {
        let answer = self.request(path, body)?;
        if answer.status == 200 { Ok(answer.json()) } else { Err(Stop::Refused(answer)) }
    }

    fn request(&self, path: &str, body: &Value) -> Result<Answer, Stop> {
        Ok(self.oracle.send(self.prepare(path, body))?)
    }

    pub(super) fn prepare(&self, path: &str, body: &Value) -> reqwest::blocking::RequestBuilder {
        let request = self.oracle.prepare("POST", path).body(body.to_string());
        match &self.token {
            Some(token) => request.header("Authorization", token),
            None => request,
        }
    }
}

/// Bytes as the gateway takes them.
pub(super) fn encoded(bytes: impl AsRef<[u8]>) -> String {
    STANDARD.encode(bytes)
}

/// Bytes of an answer; what is left out is empty.
pub(super) fn decoded(json: &Value) -> Vec<u8> {
    STANDARD.decode(json.as_str().unwrap_or_default()).expect("base64")
}

/// A number of an answer; what is left out is zero.
pub(super) fn number(json: &Value) -> i64 {
    json.as_str().map_or(0, |text| text.parse().expect("a number"))
}
