//! The configuration of a client.

use std::fmt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use super::error::{Error, Wording};
use super::hook::{self, CallInfo};
use super::values::{Refusal, to_limit};
use crate::client::{environment, settings};
use crate::cluster::config::{Config as RawConfig, Protocol, Setting};
use crate::common::error::Result;
use crate::common::language::Language;
use crate::common::log::{Level, Log};
use crate::rt::callback;
use crate::types::kv::range::Namespace;

/// The settings of a client. [`Client::new`](super::Client::new) reports the first value that was refused.
///
/// ```
/// use std::time::Duration;
/// use etcd_client::{Client, Config};
///
/// let config = Config::new()
///     .endpoints(["http://etcd-1:2379", "http://etcd-2:2379"])
///     .request_timeout(Duration::from_secs(2))
///     .set("wait_for_ready", "true");
/// let client = Client::new(config)?;
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Clone)]
#[must_use]
pub struct Config {
    raw: RawConfig,
    refusal: Refusal,
}

impl Config {
    /// The defaults, with the endpoint `http://127.0.0.1:2379`.
    pub fn new() -> Config {
        let mut raw = RawConfig::default();
        raw.log_language = Language::Rust;
        Config { raw, refusal: Refusal::default() }
    }

    /// The defaults and the variables with which etcdctl connects, such as `ETCDCTL_ENDPOINTS` and `ETCDCTL_CACERT`.
    /// With `ETCDCTL_DISCOVERY_SRV` it blocks to look up the endpoints.
    pub fn from_env() -> Config {
        Config::new().read_env(&[])
    }

    /// Applies the variables of [`from_env`](Config::from_env). Each replaces its setting, but a CA is added. `flags` are
    /// a program's own flags with the names of etcdctl's, such as `--cacert=ca.pem`, and each replaces its variable.
    pub fn read_env(self, flags: &[&str]) -> Config {
        self.change(|raw| environment::read(raw, flags))
    }

    /// Like [`read_env`](Config::read_env), but keeps every setting that has been set before.
    pub fn fill_from_env(self, flags: &[&str]) -> Config {
        self.change(|raw| environment::fill(raw, flags))
    }

    /// Sets any setting by its name, from text as a configuration file has it: `"request_timeout"` and `"3s"`. The
    /// manual lists them in `docs/guide/settings.md`.
    pub fn set(self, name: &str, value: impl AsRef<[u8]>) -> Config {
        self.change(|raw| settings::set(raw, name, value.as_ref()))
    }

    /// Replaces the endpoints: `http://host:port`, `https://host:port`, `host:port` or `unix:///path`.
    pub fn endpoints(self, urls: impl IntoIterator<Item: AsRef<str>>) -> Config {
        let urls: Vec<String> = urls.into_iter().map(|url| url.as_ref().to_owned()).collect();
        self.set("endpoints", urls.join(","))
    }

    /// Logs in as this user. The client renews the login by itself. An empty name removes any login and token.
    pub fn credentials(self, username: &str, password: &str) -> Config {
        self.change(|raw| raw.apply(Setting::Credentials, |raw| raw.set_credentials(username, password)))
    }

    /// Trusts the certificate authorities in this PEM file. Each call adds a file.
    pub fn ca_file(self, path: impl AsRef<Path>) -> Config {
        self.set_path("ca_file", path.as_ref())
    }

    /// Shows servers the certificate in the first PEM file, whose private key is in the second.
    pub fn client_cert_files(self, cert: impl AsRef<Path>, key: impl AsRef<Path>) -> Config {
        self.set_path("cert_file", cert.as_ref()).set_path("key_file", key.as_ref())
    }

    /// Accepts any certificate of a server. Use it only for tests: an attacker on the network can then read and change all
    /// traffic, with the credentials.
    pub fn insecure_skip_verify(mut self, on: bool) -> Config {
        self.raw.set_insecure_skip_verify(on);
        self
    }

    /// Lets a call that no endpoint has taken try again until its deadline, as when the program starts before etcd.
    pub fn wait_for_ready(mut self, on: bool) -> Config {
        self.raw.waits_for_ready = on;
        self
    }

    /// Limits each call that has neither a timeout nor a context. Zero means no limit. Default: 5 seconds.
    pub fn request_timeout(mut self, timeout: Duration) -> Config {
        self.raw.set_request_timeout(to_limit(timeout));
        self
    }

    /// Limits the opening of a connection, with name resolution and TLS. Zero means no limit. Default: 30 seconds.
    pub fn connect_timeout(mut self, timeout: Duration) -> Config {
        self.raw.set_connect_timeout(to_limit(timeout));
        self
    }

    /// Selects the protocol of the keys API, and of members and users. The v3 API always speaks v3.
    pub fn protocol(mut self, protocol: Protocol) -> Config {
        self.raw.protocol = protocol;
        self
    }

    /// Puts `prefix` before every key of the v3 API, and removes it from those of responses.
    pub fn namespace(self, prefix: impl AsRef<[u8]>) -> Config {
        self.change(|raw| {
            raw.namespace = Namespace::new(prefix.as_ref()).map_err(|error| error.renamed("namespace"))?;
            Ok(())
        })
    }

    /// Sends log messages up to `level` to `log`. Each is one line without credentials. `log` runs on the calling
    /// thread or on the client's own, so it must be quick, and cannot wait for a call.
    pub fn log(mut self, level: Level, log: impl Fn(Level, &str) + Send + Sync + 'static) -> Config {
        self.raw.log = Log::new(level, Arc::new(move |level, message| callback::inside(|| log(level, message))));
        self
    }

    /// Selects the words in which the log gives advice.
    pub fn log_wording(mut self, wording: Wording) -> Config {
        self.raw.log_language = wording.language();
        self
    }

    /// Runs `before` ahead of each call that sends requests, and the function that it returns after the call, with its
    /// error. Both run on the program's threads, and cannot wait for a call. A panic in either poisons the client.
    ///
    /// ```
    /// use std::time::Instant;
    /// use etcd_client::{CallInfo, Config, Error};
    ///
    /// let config = Config::new().hook(|_| {
    ///     let started = Instant::now();
    ///     move |call: &CallInfo, error: Option<&Error>| {
    ///         println!("{} took {:?}: {error:?}", call.operation(), started.elapsed());
    ///     }
    /// });
    /// ```
    pub fn hook<A>(mut self, before: impl Fn(&CallInfo) -> A + Send + Sync + 'static) -> Config
    where
        A: FnOnce(&CallInfo, Option<&Error>) + Send + 'static,
    {
        self.raw.hook = Some(hook::of(before));
        self
    }

    /// Reports a refused value now, and not only when the client is made.
    ///
    /// # Errors
    ///
    /// The first value that was refused.
    pub fn check(&self) -> super::Result<()> {
        self.refusal.check().map_err(Error)
    }

    /// The settings that a client would have, as lines of `name = value`. A secret appears as `***`.
    pub fn describe(&self) -> String {
        settings::describe(&self.raw)
    }

    /// How many endpoints it has been given. With none, the client uses 127.0.0.1:2379.
    pub fn endpoint_count(&self) -> usize {
        self.raw.endpoints.len()
    }

    /// Whether it has a user or a token, from a setting, a variable, an endpoint's URL or the header `authorization`.
    pub fn has_login(&self) -> bool {
        self.raw.has_login() || self.raw.given.fallback_token.is_some()
    }

    /// Whether it has a client certificate, whose user etcd takes for a request without a login.
    pub fn has_client_cert(&self) -> bool {
        self.raw.tls.has_identity() || self.raw.given.cert_pem.is_some()
    }

    pub(super) fn into_raw(self) -> Result<RawConfig> {
        self.refusal.check()?;
        Ok(self.raw)
    }

    fn set_path(self, name: &str, path: &Path) -> Config {
        self.set(name, path.as_os_str().as_encoded_bytes())
    }

    fn change(mut self, change: impl FnOnce(&mut RawConfig) -> Result<()>) -> Config {
        self.refusal.note(change(&mut self.raw));
        self
    }
}

impl Default for Config {
    fn default() -> Config {
        Config::new()
    }
}

/// Hides passwords, tokens and keys.
impl fmt::Debug for Config {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Config ")?;
        formatter.debug_set().entries(self.describe().lines()).finish()
    }
}
