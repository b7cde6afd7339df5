//! Reads a client's settings from etcdctl's environment variables, and from the flags that take precedence over them.

use std::env::VarError;
use std::time::Duration;

use super::settings::meaning;
use super::{discovery, settings};
use crate::cluster::config::{Config, Setting, parse_endpoints};
use crate::cluster::origins;
use crate::common::error::{Error, Result, one_line};
use crate::common::text;
use crate::net::dns::name_servers::NameServers;
use crate::net::tls::TlsSettings;

const FLAGS: [&str; 14] = [
    "endpoints",
    "discovery-srv",
    "discovery-srv-name",
    "insecure-discovery",
    "cacert",
    "cert",
    "key",
    "insecure-transport",
    "insecure-skip-tls-verify",
    "user",
    "password",
    "auth-jwt-token",
    "dial-timeout",
    "command-timeout",
];

/// Changes only the settings that are given. Each of `flags` is `--NAME=VALUE`.
pub fn read(config: &mut Config, flags: &[&str]) -> Result<()> {
    let source = Source { flags, lookup: &|name| std::env::var(name), keeps_settings: false };
    config.apply(Setting::Environment, |config| source.apply(config))
}

/// Changes only the settings that the program has not set.
pub fn fill(config: &mut Config, flags: &[&str]) -> Result<()> {
    let source = Source { flags, lookup: &|name| std::env::var(name), keeps_settings: true };
    config.apply(Setting::Environment, |config| source.apply(config))
}

/// None if it is unset or empty.
pub fn variable(name: &str) -> Result<Option<String>> {
    if name.is_empty() || name.contains('=') {
        return Err(Error::invalid_argument("name", "is empty or has an equals sign"));
    }
    non_empty(name, std::env::var(name))
}

fn non_empty(name: &str, variable: Result<String, VarError>) -> Result<Option<String>> {
    match variable {
        Ok(value) => Ok(Some(value).filter(|value| !value.is_empty())),
        Err(VarError::NotPresent) => Ok(None),
        Err(VarError::NotUnicode(_)) => Err(Error::invalid_argument(name, "is not UTF-8")),
    }
}

struct Source<'a> {
    flags: &'a [&'a str],
    lookup: &'a dyn Fn(&str) -> Result<String, VarError>,
    /// Whether what the program has set wins.
    keeps_settings: bool,
}

/// A value, and the flag or variable that it is from.
struct Given {
    name: String,
    value: String,
}

impl Source<'_> {
    fn apply(&self, config: &mut Config) -> Result<()> {
        let is_known = |flag: &&&str| FLAGS.iter().any(|name| value_of(flag, name).is_some());
        if let Some(unknown) = self.flags.iter().find(|flag| !is_known(flag)) {
            // What follows the name may be a password.
            let name = one_line(unknown.split(['=', ' ']).next().unwrap_or_default());
            return Err(Error::invalid_argument("flags", format_args!("'{name}' is unknown, or lacks its =VALUE")));
        }
        self.apply_tls(config)?;
        self.apply_user(config)?;
        if let Some(given) = self.get_unless(config.given.has("connect_timeout"), "dial-timeout")? {
            config.connect_timeout = given.timeout()?;
        }
        if let Some(given) = self.get_unless(config.given.has("request_timeout"), "command-timeout")? {
            config.request_timeout = given.timeout()?;
        }
        if self.keeps_settings && !config.endpoints.is_empty() { Ok(()) } else { self.apply_endpoints(config) }
    }

    /// Each file is loaded here, because the client's error about it would not name the variable.
    fn apply_tls(&self, config: &mut Config) -> Result<()> {
        let is_set = config.tls.has_authorities() || config.given.has("ca_file");
        if let Some(authority) = self.get_unless(is_set, "cacert")? {
            // Beside another CA, the variable would be only a part of what is trusted.
            if config.tls.has_authorities() {
                config.origins.forget(origins::CA);
            } else {
                config.origins.record(origins::CA, &authority.name);
            }
            let tls = config.tls.chosen_by(&authority.name);
            let added = tls.add_ca_file(&authority.value).and_then(|()| tls.check_authorities());
            added.map_err(|error| authority.blame(&error))?;
        } else if !is_set && !self.keeps_settings && self.flags.is_empty() {
            // Whoever lacks a CA runs a program that reads this variable, and may be unable to change its code.
            config.origins.record(origins::CA, "ETCDCTL_CACERT");
        }
        if self.flags.contains(&"--cacert=") {
            config.tls.empty_ca = Some("--cacert".to_owned());
        }
        self.apply_certificate(config)?;
        let skips_verify = match self.keeps_settings && config.given.has("insecure_skip_verify") {
            true => None,
            false => self.switch("insecure-skip-tls-verify")?,
        };
        skips_verify.into_iter().for_each(|skip| config.tls.set_insecure_skip_verify(skip));
        if self.switch("insecure-transport")? == Some(false) {
            config.tls.chosen_by("insecure-transport=false");
        }
        if skips_verify == Some(true) {
            config.tls.chosen_by("insecure-skip-tls-verify");
            if let Some(given) = self.get("insecure-skip-tls-verify")? {
                config.origins.record(origins::SKIP_VERIFY, &given.name);
            }
        }
        Ok(())
    }

    fn apply_certificate(&self, config: &mut Config) -> Result<()> {
        let kept = |name: &str, path: &Option<String>| {
            path.clone().filter(|_| self.keeps_settings).map(|value| Given { name: name.to_owned(), value })
        };
        let (cert, key) = (kept("cert_file", &config.given.cert_file), kept("key_file", &config.given.key_file));
        let is_set = config.tls.has_identity() || config.given.declines_certificate || config.given.has("cert_file");
        let is_complete = config.given.cert_pem.is_some() || (is_set && cert.is_none());
        let cert = self.get_unless(is_complete || cert.is_some(), "cert")?.or(cert);
        let key = self.get_unless(is_complete || key.is_some() || config.given.has("key_file"), "key")?.or(key);
        let Some(cert) = cert else {
            return key.map_or(Ok(()), |key| Err(key.invalid("belongs to a certificate; set ETCDCTL_CERT too")));
        };
        if self.keeps_settings && is_complete {
            return Ok(());
        }
        let name = key.as_ref().map_or(cert.name.clone(), |key| format!("{} and {}", cert.name, key.name));
        config.given.forget_certificate();
        config.given.key_file = key.map(|key| key.value);
        config.tls.chosen_by(&cert.name);
        let loaded = config.set_cert_file(&cert.value).and_then(|()| config.tls.check_identity());
        loaded.map_err(|error| settings::renamed(&error, &name))
    }

    fn apply_user(&self, config: &mut Config) -> Result<()> {
        let kept_password = config.given.password.clone().filter(|_| self.keeps_settings);
        if self.keeps_settings && (config.given.token.is_some() || config.given.username.is_some()) {
            let has_name = config.given.username.as_ref().is_some_and(|name| !name.is_empty());
            let password = self.get_unless(kept_password.is_some() || !has_name, "password")?;
            let Some(password) = password else { return Ok(()) };
            config.origins.record(origins::LOGIN, &format!("the setting username and {}", password.name));
            config.given.password = Some(password.value);
            return Ok(());
        }
        let Some(user) = self.get("user")? else {
            config.given.fallback_token =
                self.get_unless(config.given.has("token"), "auth-jwt-token")?.map(|token| token.value);
            config.given.fallback_token.take_if(|token| meaning::switch(token) == Some(false));
            // A later setter may still give the name.
            if config.given.credentials().is_none()
                && config.given.password.is_none()
                && !self.flags.contains(&"--user=")
            {
                config.given.password = self.get("password")?.map(|password| password.value);
            }
            return Ok(());
        };
        let password = match kept_password {
            Some(value) => Some(Given { name: "the setting password".to_owned(), value }),
            None => self.get("password")?,
        };
        let source =
            password.as_ref().map_or(user.name.clone(), |password| format!("{} and {}", user.name, password.name));
        config.origins.record(origins::LOGIN, &source);
        let (name, password) = match (&password, user.value.split_once(':')) {
            (Some(password), _) => (&*user.value, password.value.as_str()),
            (None, Some(both)) => both,
            (None, None) => return Err(user.invalid("has no password; write NAME:PASSWORD, or set ETCDCTL_PASSWORD")),
        };
        if name.is_empty() {
            return Err(user.invalid("has no name before its colon"));
        }
        config.set_credentials(name, password).map_err(|error| user.blame(&error))
    }

    fn apply_endpoints(&self, config: &mut Config) -> Result<()> {
        let (given, urls) = if let Some(domain) = self.get("discovery-srv")? {
            let urls = self.discover(config, &domain)?.join(",");
            (domain, urls)
        } else if let Some(list) =
            self.get("endpoints")?.map_or_else(|| self.variable("ETCD_ENDPOINTS"), |one| Ok(Some(one)))?
        {
            let urls = list.value.clone();
            (list, urls)
        } else {
            // Without a scheme, as etcdctl has it, so that it follows the settings for TLS.
            config.default_endpoint = "127.0.0.1:2379";
            return Ok(());
        };
        config.endpoints = parse_endpoints(&given.name, &urls)?;
        if config.given.credentials().is_none() && config.endpoints.iter().any(|url| url.own_credentials().is_some()) {
            config.origins.record(origins::LOGIN, &given.name);
        }
        match config.endpoints.iter().find_map(|url| url.api_path_error(&config.keys.prefix)) {
            Some(why) => Err(given.invalid(why)),
            None => Ok(()),
        }
    }

    fn discover(&self, config: &mut Config, domain: &Given) -> Result<Vec<String>> {
        let service = self.get("discovery-srv-name")?.map(|given| given.value);
        let found = NameServers::from_system()
            .and_then(|servers| discovery::discover(servers, &domain.value, service.as_deref(), None));
        let mut urls = found.map_err(|error| domain.blame(&error))?;
        let is_insecure = self.switch("insecure-discovery")?;
        if !may_discover_plain_text(is_insecure, &config.tls) {
            urls.retain(|url| url.starts_with("https://"));
            if urls.is_empty() {
                return Err(
                    domain.invalid("has no endpoint with TLS; to use plain text, set ETCDCTL_INSECURE_DISCOVERY=true")
                );
            }
        }
        if is_insecure == Some(false) {
            // DNS is not authenticated, so the certificate must name the domain that the user gave.
            if !self.keeps_settings || config.tls.shown("server_name").is_empty() {
                config.tls.set_server_name(Some(&domain.value)).map_err(|error| domain.blame(&error))?;
            }
        }
        Ok(urls)
    }

    fn switch(&self, flag: &str) -> Result<Option<bool>> {
        let Some(given) = self.get(flag)? else { return Ok(None) };
        let invalid = || given.invalid(format_args!("is '{}', but must be true or false", one_line(&given.value)));
        text::flag(&given.value).ok_or_else(invalid).map(Some)
    }

    /// `is_set` is whether the program has set what the flag stands for.
    fn get_unless(&self, is_set: bool, flag: &str) -> Result<Option<Given>> {
        if self.keeps_settings && is_set { Ok(None) } else { self.get(flag) }
    }

    /// An empty flag hides its variable.
    fn get(&self, flag: &str) -> Result<Option<Given>> {
        match self.flags.iter().rev().find_map(|given| value_of(given, flag)) {
            Some("") if flag != "password" => Ok(None),
            Some(value) => Ok(Some(Given { name: format!("--{flag}"), value: value.to_owned() })),
            None => self.variable(&format!("ETCDCTL_{}", flag.to_ascii_uppercase().replace('-', "_"))),
        }
    }

    fn variable(&self, name: &str) -> Result<Option<Given>> {
        let Some(value) = non_empty(name, (self.lookup)(name))? else { return Ok(None) };
        // A password may have any character.
        let before_password = match name {
            "ETCDCTL_PASSWORD" => "",
            "ETCDCTL_USER" => value.split_once(':').map_or(&*value, |(user, _)| user),
            _ => &value,
        };
        text::refuse_decoration(name, before_password)?;
        Ok(Some(Given { name: name.to_owned(), value }))
    }
}

/// An answer of DNS must not turn TLS off for a client that was given a certificate.
fn may_discover_plain_text(is_insecure: Option<bool>, tls: &TlsSettings) -> bool {
    is_insecure.unwrap_or(!tls.has_authorities() && !tls.has_identity())
}

fn value_of<'a>(flag: &'a str, name: &str) -> Option<&'a str> {
    flag.strip_prefix("--")?.strip_prefix(name)?.strip_prefix('=')
}

impl Given {
    fn invalid(&self, why: impl std::fmt::Display) -> Error {
        Error::invalid_argument(&self.name, why)
    }

    fn blame(&self, error: &Error) -> Error {
        settings::renamed(error, &self.name)
    }

    /// None for 0, which means no limit.
    fn timeout(&self) -> Result<Option<Duration>> {
        let shown = one_line(&self.value);
        let invalid = || self.invalid(format_args!("'{shown}' is not a duration with a unit, such as 500ms or 1m30s"));
        Ok(Some(text::duration(&self.value).ok_or_else(invalid)?).filter(|timeout| !timeout.is_zero()))
    }
}

#[cfg(test)]
#[path = "environment_tests.rs"]
mod tests;
