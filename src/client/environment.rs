//! Reads a client's settings from etcdctl's environment variables, and from the flags that take precedence over them.
//!
//! Docker passes on the lines of an env file as they stand, so a value may still have its quotes, a comment or the
//! carriage return of Windows.

use std::env::VarError;
use std::time::Duration;

use super::discovery;
use crate::cluster::config::{Config, Setting};
use crate::common::error::{Error, Result, one_line};
use crate::common::log::Log;
use crate::net::dns::name_servers::NameServers;
use crate::net::tls::{Tls, TlsSettings};

const FLAGS: [&str; 13] = [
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
    "dial-timeout",
    "command-timeout",
];

/// Changes only the settings that are given. Each of `flags` is `--NAME=VALUE`.
pub fn read(config: &mut Config, flags: &[&str]) -> Result<()> {
    let source = Source { flags, lookup: &|name| std::env::var(name) };
    config.apply(Setting::Environment, |config| source.apply(config))
}

/// The value of a variable without what an env file adds. None if it is unset or empty.
pub fn variable(name: &str) -> Result<Option<String>> {
    if name.is_empty() || name.contains('=') {
        return Err(Error::invalid_argument("name", "is empty or has an equals sign"));
    }
    Ok(Source { flags: &[], lookup: &|name| std::env::var(name) }.variable(name)?.map(|given| given.value))
}

struct Source<'a> {
    flags: &'a [&'a str],
    lookup: &'a dyn Fn(&str) -> Result<String, VarError>,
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
        if let Some(given) = self.get("dial-timeout")? {
            config.connect_timeout = given.timeout()?;
        }
        if let Some(given) = self.get("command-timeout")? {
            config.request_timeout = given.timeout()?;
        }
        self.apply_endpoints(config)
    }

    fn apply_tls(&self, config: &mut Config) -> Result<()> {
        let mut set = |given: &Given, change: &dyn Fn(&mut TlsSettings) -> Result<()>| {
            // Loaded here, because the client's error about a file would not name the variable.
            let mut alone = TlsSettings::default();
            alone.mark_configured();
            change(&mut alone).and_then(|()| Tls::new(alone, Log::default())).map_err(|error| given.blame(&error))?;
            config.tls.mark_configured();
            change(&mut config.tls)
        };
        if let Some(authority) = self.get("cacert")? {
            set(&authority, &|tls| tls.add_ca_file(&authority.value))?;
        }
        match (self.get("cert")?, self.get("key")?) {
            (None, None) => {}
            (None, Some(key)) => return Err(key.invalid("belongs to a certificate; set ETCDCTL_CERT too")),
            (Some(Given { name, value }), key) => {
                let name = key.as_ref().map_or(name.clone(), |key| format!("{name} and {}", key.name));
                let (both, key) = (Given { name, value }, key.as_ref().map(|key| &*key.value));
                set(&both, &|tls| tls.set_client_cert_files(Some(&both.value), key))?;
            }
        }
        let skips_verify = self.switch("insecure-skip-tls-verify")?;
        skips_verify.into_iter().for_each(|skip| config.tls.set_insecure_skip_verify(skip));
        if self.switch("insecure-transport")? == Some(false) || skips_verify == Some(true) {
            config.tls.mark_configured();
        }
        Ok(())
    }

    fn apply_user(&self, config: &mut Config) -> Result<()> {
        let Some(user) = self.get("user")? else { return Ok(()) };
        let password = self.get("password")?;
        let (name, password) = match (&password, user.value.split_once(':')) {
            (Some(password), _) => (&*user.value, &*password.value),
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
            let urls = self.discover(config, &domain)?;
            (domain, urls)
        } else if let Some(list) =
            self.get("endpoints")?.map_or_else(|| self.variable("ETCD_ENDPOINTS"), |one| Ok(Some(one)))?
        {
            let urls = entries(&list.value);
            (list, urls)
        } else {
            // Without a scheme, as etcdctl has it, so that it follows the settings for TLS.
            config.default_endpoint = "127.0.0.1:2379";
            return Ok(());
        };
        if urls.is_empty() {
            return Err(given.invalid("gives no endpoint"));
        }
        config.endpoints.clear();
        urls.iter().try_for_each(|url| config.add_endpoints(url)).map_err(|error| given.blame(&error))?;
        // Also finds a URL that already has the path of the API.
        urls.iter().try_for_each(|url| config.endpoints_from("url", url).map(drop)).map_err(|error| given.blame(&error))
    }

    fn discover(&self, config: &mut Config, domain: &Given) -> Result<Vec<String>> {
        let service = self.get("discovery-srv-name")?.map(|given| given.value);
        let found = NameServers::from_system()
            .and_then(|servers| discovery::discover(servers, &domain.value, service.as_deref(), None));
        let mut urls = found.map_err(|error| domain.blame(&error))?;
        if self.switch("insecure-discovery")? == Some(false) {
            urls.retain(|url| url.starts_with("https://"));
            // DNS is not authenticated, so the certificate must name the domain that the user gave.
            config.tls.set_server_name(Some(&domain.value)).map_err(|error| domain.blame(&error))?;
        }
        Ok(urls)
    }

    fn switch(&self, flag: &str) -> Result<Option<bool>> {
        let Some(given) = self.get(flag)? else { return Ok(None) };
        match &*given.value.to_ascii_lowercase() {
            "true" | "t" | "1" | "yes" | "on" => Ok(Some(true)),
            "false" | "f" | "0" | "no" | "off" => Ok(Some(false)),
            _ => Err(given.invalid(format_args!("is '{}', but must be true or false", one_line(&given.value)))),
        }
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
        let text = match (self.lookup)(name) {
            Ok(text) => text,
            Err(VarError::NotPresent) => return Ok(None),
            Err(VarError::NotUnicode(_)) => return Err(Error::invalid_argument(name, "is not UTF-8")),
        };
        let value =
            without_decoration(&text, name.ends_with("_PASSWORD") || (name.ends_with("_USER") && text.contains(':')));
        Ok((!value.is_empty()).then(|| Given { name: name.to_owned(), value: value.to_owned() }))
    }
}

fn value_of<'a>(flag: &'a str, name: &str) -> Option<&'a str> {
    flag.strip_prefix("--")?.strip_prefix(name)?.strip_prefix('=')
}

/// A password may have spaces and number signs anywhere.
fn without_decoration(text: &str, has_password: bool) -> &str {
    let text = text.trim_start_matches('\u{feff}');
    if has_password {
        return unquoted(text.trim()).unwrap_or(text.trim_end_matches(['\r', '\n']));
    }
    let comment =
        text.match_indices('#').find(|(at, _)| text.get(..*at).is_some_and(|before| before.ends_with([' ', '\t'])));
    let bare = comment.and_then(|(at, _)| text.get(..at)).unwrap_or(text).trim();
    unquoted(text.trim()).or(unquoted(bare)).unwrap_or(bare).trim()
}

/// None unless the whole text is one quotation.
fn unquoted(text: &str) -> Option<&str> {
    let inside = |quote: char| text.strip_prefix(quote)?.strip_suffix(quote).filter(|inside| !inside.contains(quote));
    inside('"').or(inside('\''))
}

/// The entries of a list with commas or spaces between them, which may be written as in JSON or YAML.
fn entries(list: &str) -> Vec<String> {
    let list = list.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(list);
    let entries = list.split(|letter: char| letter == ',' || letter.is_whitespace());
    let entries = entries.map(|entry| unquoted(entry).unwrap_or(entry)).filter(|entry| !entry.is_empty());
    entries.map(|entry| if entry.starts_with(':') { format!("localhost{entry}") } else { entry.to_owned() }).collect()
}

impl Given {
    fn invalid(&self, why: impl std::fmt::Display) -> Error {
        Error::invalid_argument(&self.name, why)
    }

    fn blame(&self, error: &Error) -> Error {
        let setters = ["url: ", "path: ", "cert_path: ", "key_path: ", "username: ", "name: "];
        let why = setters.iter().find_map(|argument| error.message().strip_prefix(argument)).unwrap_or(error.message());
        error.with_message(format!("{}: {why}", self.name))
    }

    /// None for 0, which means no limit.
    fn timeout(&self) -> Result<Option<Duration>> {
        let shown = one_line(&self.value);
        let invalid = || self.invalid(format_args!("'{shown}' is not a duration with a unit, such as 500ms or 1m30s"));
        Ok(Some(duration(&self.value).ok_or_else(invalid)?).filter(|timeout| !timeout.is_zero()))
    }
}

/// Parses a duration as Go writes it.
fn duration(text: &str) -> Option<Duration> {
    const UNITS: [(&str, f64); 7] =
        [("ns", 1e-6), ("us", 1e-3), ("µs", 1e-3), ("ms", 1.0), ("s", 1e3), ("m", 6e4), ("h", 36e5)];
    let (mut text, mut ms) = (text.strip_prefix('+').unwrap_or(text), 0.0);
    while !(text.is_empty() || (text == "0" && ms == 0.0)) {
        let (number, rest) = text.split_at(text.find(|letter: char| !letter.is_ascii_digit() && letter != '.')?);
        let (rest, unit) = UNITS.iter().find_map(|(name, unit)| Some((rest.strip_prefix(name)?, unit)))?;
        ms += number.parse::<f64>().ok()? * unit;
        text = rest;
    }
    // Rounded up, so that a short timeout does not become none.
    Some(Duration::from_millis(ms.ceil() as u64))
}

#[cfg(test)]
#[path = "environment_tests.rs"]
mod tests;
