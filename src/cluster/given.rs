//! What a program has set by name. Some settings belong together and may come in any order, so `Config::complete`
//! combines them.

use std::collections::BTreeSet;

use crate::common::log::{Level, Log};
use crate::common::secrets::Credentials;

#[derive(Clone, Default)]
pub struct Given {
    /// Each with what is suspicious about its value.
    names: Vec<(&'static str, Option<&'static str>)>,
    /// The settings that were given an empty value.
    pub empty: BTreeSet<&'static str>,
    pub username: Option<String>,
    pub password: Option<String>,
    pub token: Option<Credentials>,
    pub cert_file: Option<String>,
    pub key_file: Option<String>,
    pub cert_pem: Option<Vec<u8>>,
    pub key_pem: Option<Vec<u8>>,
    /// From ETCDCTL_AUTH_JWT_TOKEN. It applies only if there is no other login.
    pub fallback_token: Option<String>,
    /// Whether the program has said that it has no client certificate.
    pub declines_certificate: bool,
}

impl Given {
    pub fn record(&mut self, name: &'static str, suspicion: Option<&'static str>) {
        self.forget(name);
        self.names.push((name, suspicion));
    }

    pub fn forget(&mut self, name: &str) {
        self.names.retain(|(other, _)| *other != name);
    }

    pub fn has(&self, name: &str) -> bool {
        self.names.iter().any(|(other, _)| *other == name)
    }

    /// The token, or else the user with its password.
    pub fn credentials(&self) -> Option<Credentials> {
        let username = self.username.as_deref().filter(|name| !name.is_empty());
        let login = username.map(|name| Credentials::new(name, self.password.as_deref().unwrap_or_default()));
        self.token.clone().or(login)
    }

    pub fn forget_credentials(&mut self) {
        self.username = None;
        self.password = None;
        self.token = None;
        self.fallback_token = None;
    }

    /// For a setter that replaces the whole client certificate.
    pub fn forget_certificate(&mut self) {
        (self.cert_file, self.key_file, self.cert_pem, self.key_pem) = Default::default();
    }

    /// Call this once the configuration is complete, and has taken the token if it uses it.
    pub fn warn_of_suspicions(&self, log: &Log) {
        if self.fallback_token.is_some() {
            let text = "ETCDCTL_AUTH_JWT_TOKEN is not used, because the client has another login; to use the token, give \
                        it as the setting token";
            log.write(Level::Warn, text);
        }
        for (name, suspicion) in &self.names {
            if let Some(suspicion) = suspicion {
                log.write(Level::Warn, &format!("the setting {name} {suspicion}, which counts as part of its value"));
            }
        }
    }
}
