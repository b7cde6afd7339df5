//! The configuration of a client.

use std::fmt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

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
        Config::new().change(|raw| environment::read(raw, &[]))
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

    /// Logs in as this user. The client renews the login by itself.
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

    /// Limits each call that has neither a timeout nor a context. Zero means no limit. Default: 5 seconds.
    pub fn request_timeout(mut self, timeout: Duration) -> Config {
        self.raw.request_timeout = to_limit(timeout);
        self.raw.given.record("request_timeout", None);
        self
    }

    /// Limits the opening of a connection, with name resolution and TLS. Zero means no limit. Default: 30 seconds.
    pub fn connect_timeout(mut self, timeout: Duration) -> Config {
        self.raw.connect_timeout = to_limit(timeout);
        self.raw.given.record("connect_timeout", None);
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
        formatter.debug_set().entries(settings::describe(&self.raw).lines()).finish()
    }
}
