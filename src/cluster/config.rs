//! The configuration of a client: its defaults and its validation.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use super::endpoint::Endpoint;
use super::given::Given;
pub use super::membership::protocol::Protocol;
use super::origins::{self, Origins};
use super::trace::Hook;
use crate::common::error::{Error, Result};
use crate::common::language::Language;
use crate::common::log::{Level, Log};
use crate::common::secrets::Credentials;
use crate::common::text;
use crate::net::cluster_id::ClusterId;
use crate::net::dialer::Dial;
use crate::net::extra_headers::ExtraHeaders;
use crate::net::http::carrier::Carrier;
use crate::net::proxy::ProxySetting;
use crate::net::tls::TlsSettings;
use crate::net::url::Url;
use crate::types::key_path;
use crate::types::keys::KeysSettings;
use crate::types::kv::range::{Namespace, ReceiptPrefix};

/// The default limit on the size of a response, in bytes. It keeps a broken server from exhausting memory, and etcd's own
/// responses are far smaller.
pub const DEFAULT_MAX_BODY: usize = 256 << 20;

/// The values that `Config::max_mirror_age` may have.
pub const MIRROR_AGES: RangeInclusive<Duration> = Duration::from_secs(5)..=Duration::from_secs(3600);

/// The argument that an error about the client's certificate or key names.
pub const CLIENT_CERTIFICATE: &str = "client certificate";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum SelectionMode {
    #[default]
    Random,
    Leader,
    Nearest,
    Balanced,
}

/// A setting that decides where the client connects or how it authenticates. If its value is rejected, the client must
/// not fall back to the default.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Setting {
    Endpoint,
    ClusterId,
    Headers,
    Credentials,
    Password,
    Token,
    Authority,
    ClientCertificate,
    ClientKey,
    ServerName,
    Proxy,
    Protocol,
    KeysPrefix,
    V3Root,
    Namespace,
    Receipts,
    Environment,
}

impl Setting {
    /// The name with which an error about this setting begins. None if its errors name their subject themselves.
    fn name_in_errors(self) -> Option<&'static str> {
        match self {
            Setting::Endpoint | Setting::Environment | Setting::ClusterId | Setting::Headers | Setting::Protocol => {
                None
            }
            Setting::Credentials | Setting::Password | Setting::Token => Some("credentials"),
            Setting::Authority => Some("certificate authority"),
            Setting::ClientCertificate | Setting::ClientKey => Some(CLIENT_CERTIFICATE),
            Setting::ServerName => Some("server name"),
            Setting::Proxy => Some("proxy"),
            Setting::KeysPrefix => Some("keys prefix"),
            Setting::V3Root => Some("v3 root"),
            Setting::Namespace => Some("namespace"),
            Setting::Receipts => Some("receipts"),
        }
    }
}

#[derive(Clone)]
pub struct Config {
    pub endpoints: Vec<Url>,
    /// The endpoint of a client that was given none.
    pub default_endpoint: &'static str,
    /// The settings whose latest value was rejected.
    rejected: Vec<(Setting, Error)>,
    pub given: Given,
    /// How the user has given the settings. `Cluster::new` moves this out, as it does the credentials.
    pub origins: Origins,
    /// `complete` makes them of what was given. `Cluster::new` moves them out, because they can change later: see `Cluster::credentials`.
    pub credentials: Option<Credentials>,
    /// Applies to calls without a context. None means no limit.
    pub request_timeout: Option<Duration>,
    pub header_timeout: Option<Duration>,
    pub connect_timeout: Option<Duration>,
    pub max_mirror_age: Duration,
    pub selection_mode: SelectionMode,
    pub max_redirects: u32,
    pub keys: KeysSettings,
    pub namespace: Namespace,
    pub receipts: Option<ReceiptPrefix>,
    /// Whether concurrent calls on single keys share requests.
    pub batches_reads: bool,
    pub batches_writes: bool,
    pub batches_transactions: bool,
    /// Whether concurrent updates of one key share a commit.
    pub combines_updates: bool,
    /// Whether a call that no endpoint has taken tries again until its deadline.
    pub waits_for_ready: bool,
    /// None lets the endpoints decide.
    pub cluster_id: Option<ClusterId>,
    pub hook: Option<Hook>,
    /// Whether an asynchronous call starts only when its future is used, so that a package can run its own hook first.
    pub has_lazy_futures: bool,
    /// Whether the metrics count each operation apart.
    pub has_operation_label: bool,
    pub proxy: ProxySetting,
    pub headers: ExtraHeaders,
    /// Takes the place of name resolution and of the proxy.
    pub dialer: Option<Dial>,
    pub tls: TlsSettings,
    pub protocol: Protocol,
    pub v2_transport: Carrier,
    pub log: Log,
    pub log_language: Language,
    /// Whether plain reads avoid members that are cut off from the majority.
    pub refuse_isolated: bool,
    /// The maximum size of a response body, in bytes.
    pub max_body: usize,
}

impl Default for Config {
    fn default() -> Config {
        Config {
            endpoints: Vec::new(),
            default_endpoint: "http://127.0.0.1:2379",
            rejected: Vec::new(),
            given: Given::default(),
            origins: Origins::default(),
            credentials: None,
            request_timeout: Some(Duration::from_secs(5)),
            header_timeout: None,
            // The same as in Go's DefaultTransport.
            connect_timeout: Some(Duration::from_secs(30)),
            max_mirror_age: Duration::from_secs(5),
            selection_mode: SelectionMode::Random,
            max_redirects: 10,
            keys: KeysSettings::default(),
            namespace: Namespace::default(),
            receipts: None,
            batches_reads: true,
            batches_writes: false,
            batches_transactions: false,
            combines_updates: false,
            waits_for_ready: false,
            cluster_id: None,
            hook: None,
            has_lazy_futures: false,
            has_operation_label: false,
            proxy: ProxySetting::Environment,
            headers: ExtraHeaders::default(),
            dialer: None,
            tls: TlsSettings::default(),
            protocol: Protocol::Auto,
            v2_transport: Carrier::default(),
            log: Log::default(),
            log_language: Language::C,
            refuse_isolated: false,
            max_body: DEFAULT_MAX_BODY,
        }
    }
}

impl Config {
    /// Changes a setting and records whether the value was rejected.
    pub fn apply(&mut self, setting: Setting, change: impl FnOnce(&mut Config) -> Result<()>) -> Result<()> {
        match setting {
            Setting::Credentials => self.origins.forget(origins::LOGIN),
            Setting::Authority => self.origins.forget(origins::CA),
            _ => {}
        }
        let changed = change(self);
        self.rejected.retain(|(rejected, _)| *rejected != setting);
        if let Err(error) = &changed {
            let named = match setting.name_in_errors() {
                Some(name) => error.about(name),
                None => error.clone(),
            };
            self.rejected.push((setting, named));
        }
        changed
    }

    /// Notes an attempt to change a setting. Any TLS setting, even an invalid one, shows that TLS is intended.
    pub fn note_tls_intent(&mut self, setting: Setting) {
        match setting {
            Setting::Authority => self.tls.chosen_by("«ca_file» or «ca_pem»"),
            Setting::ClientCertificate | Setting::ClientKey => self.tls.chosen_by("«cert_file» or «cert_pem»"),
            Setting::ServerName => self.tls.chosen_by("server_name"),
            _ => return,
        };
    }

    /// Adds a comma-separated list of URLs. Adds none if one is invalid.
    pub fn add_endpoints(&mut self, urls: &str) -> Result<()> {
        self.endpoints.extend(parse_endpoints("url", urls)?);
        Ok(())
    }

    /// Validates the configuration and adds the default endpoint if there is none. Fails if a `Setting` was rejected,
    /// so that an application that ignored the error does not get the wrong server or identity.
    pub fn complete(&mut self) -> Result<()> {
        let has_valid_value = |setting: &Setting| match setting {
            Setting::Endpoint => !self.endpoints.is_empty(),
            Setting::Authority => self.tls.has_authorities(),
            _ => false,
        };
        if let Some((_, rejected)) = self.rejected.iter().find(|(setting, _)| !has_valid_value(setting)) {
            return Err(rejected.clone());
        }
        if self.endpoints.is_empty() {
            self.add_endpoints(self.default_endpoint)?;
        }
        self.complete_certificate()?;
        let username = self.given.username.as_deref().unwrap_or_default();
        require_name(username, self.given.password.as_deref().unwrap_or_default())?;
        self.credentials = self.given.credentials().or(self.credentials.take());
        self.headers.refuse_second_login(self.has_credentials())?;
        if !self.has_login()
            && let Some(fallback) = self.given.fallback_token.take()
        {
            self.credentials = token(&fallback)
                .map(|token| token.map(Credentials::unless_needless))
                .map_err(|error| error.renamed("ETCDCTL_AUTH_JWT_TOKEN"))?;
        }
        let endpoints = std::mem::take(&mut self.endpoints);
        if endpoints.iter().any(|endpoint| endpoint.origin().scheme.is_encrypted()) {
            self.tls.chosen_by("an endpoint with TLS");
        }
        if endpoints.iter().all(Url::has_scheme) {
            self.tls.chooser = None;
        }
        self.endpoints =
            endpoints.into_iter().map(|endpoint| self.resolve_url("url", endpoint)).collect::<Result<_>>()?;
        Ok(())
    }

    pub fn has_login(&self) -> bool {
        self.has_credentials() || self.headers.has_authorization()
    }

    fn has_credentials(&self) -> bool {
        let is_in_url = self.endpoints.iter().any(|url| url.own_credentials().is_some());
        self.credentials.is_some() || self.given.credentials().is_some() || is_in_url
    }

    /// A certificate in memory waits until here, because its key and the key's password may be set after it.
    fn complete_certificate(&mut self) -> Result<()> {
        match (&self.given.cert_pem, &self.given.key_pem) {
            (Some(cert), key) => {
                let key = key.as_ref().unwrap_or(cert);
                self.tls.set_client_cert_pem(cert, key).map_err(|error| error.about(CLIENT_CERTIFICATE))
            }
            (None, Some(_)) => Err(Error::invalid_argument("key_pem", "belongs to a certificate; set cert_pem too")),
            _ if self.given.key_file.is_some() && self.given.cert_file.is_none() => {
                Err(Error::invalid_argument("key_file", "belongs to a certificate; set «cert_file» too"))
            }
            _ => Ok(()),
        }
    }

    pub fn set_cert_file(&mut self, path: &str) -> Result<()> {
        self.tls.set_client_cert_files(Some(path), self.given.key_file.as_deref())?;
        self.given.cert_file = Some(path.to_owned());
        Ok(())
    }

    pub fn set_key_file(&mut self, path: &str) -> Result<()> {
        match &self.given.cert_file {
            Some(cert) => self.tls.set_client_cert_files(Some(cert), Some(path))?,
            // Only to check the path.
            None => TlsSettings::default().set_client_cert_files(Some(path), None)?,
        }
        self.given.key_file = Some(path.to_owned());
        Ok(())
    }

    /// Parses endpoints for an existing client with this configuration.
    pub fn endpoints_from(&self, argument: &str, urls: &str) -> Result<Vec<Arc<Endpoint>>> {
        let endpoints = parse_endpoints(argument, urls)?.into_iter();
        endpoints.map(|url| self.resolve_url(argument, url).map(Endpoint::new).map(Arc::new)).collect()
    }

    /// Applies the other settings to a URL. Without a scheme it uses TLS if TLS is configured. Its path must not repeat
    /// the API's path, which is appended to it.
    fn resolve_url(&self, argument: &str, endpoint: Url) -> Result<Url> {
        if let Some(name) = &self.tls.left_out
            && !endpoint.has_scheme()
        {
            let why = "is empty, which leaves open whether an endpoint without a scheme uses TLS; write http:// or https:// \
                       before each endpoint";
            return Err(Error::invalid_argument(name, why));
        }
        if let Some(why) = endpoint.api_path_error(&self.keys.prefix) {
            return Err(Error::invalid_argument(argument, why));
        }
        if endpoint.own_credentials().is_some_and(|login| login.username().is_empty() && !login.password().is_empty()) {
            let why = format!("the password in '{}' has no user name; write NAME:PASSWORD@", endpoint.url());
            return Err(Error::invalid_argument(argument, why));
        }
        let endpoint = if self.tls.is_configured() { endpoint.default_to_https() } else { endpoint };
        if endpoint.origin().scheme.is_encrypted() {
            self.tls.refuse_empty_ca()?;
        }
        Ok(endpoint)
    }

    /// Logs what is odd about the values that the program has given, and forgets them. Call it after `complete`.
    pub fn log_given(&mut self) {
        let given = std::mem::take(&mut self.given);
        given.warn_of_suspicions(&self.log);
        if given.empty.contains("cluster_id") && self.cluster_id.is_none() {
            self.log
                .write(Level::Info, "the setting cluster_id is empty, so the client accepts the cluster that it finds");
        }
        if given.empty.contains("receipts") && self.receipts.is_none() {
            self.log.write(Level::Info, "the setting receipts is empty, so writes have no receipts");
        }
    }

    pub fn set_request_timeout(&mut self, timeout: Option<Duration>) {
        self.request_timeout = timeout;
        self.given.record("request_timeout", None);
    }

    pub fn set_connect_timeout(&mut self, timeout: Option<Duration>) {
        self.connect_timeout = timeout;
        self.given.record("connect_timeout", None);
    }

    pub fn set_insecure_skip_verify(&mut self, on: bool) {
        let tls = if on { self.tls.chosen_by("insecure_skip_verify") } else { self.tls.chosen_by_program() };
        tls.set_insecure_skip_verify(on);
        self.given.record("insecure_skip_verify", None);
    }

    /// Replaces the whole client certificate. Without both files the client has none.
    pub fn set_client_cert_files(&mut self, cert: Option<&str>, key: Option<&str>) -> Result<()> {
        self.given.forget_certificate();
        self.given.declines_certificate = cert.is_none() && key.is_none();
        self.tls.set_client_cert_files(cert, key)
    }

    /// Replaces the whole client certificate.
    pub fn set_client_cert_pem(&mut self, cert: &[u8], key: &[u8]) -> Result<()> {
        self.given.forget_certificate();
        self.tls.set_client_cert_pem(cert, key)
    }

    /// None disables proxies. By default they come from the environment.
    pub fn set_proxy(&mut self, url: Option<&str>) -> Result<()> {
        self.proxy = ProxySetting::from_url(url)?;
        Ok(())
    }

    /// It also removes a token.
    pub fn set_credentials(&mut self, username: &str, password: &str) -> Result<()> {
        credentials(username, password)?;
        self.given.token = None;
        self.given.password = Some(password.to_owned());
        self.set_username(username)
    }

    /// An empty name means none.
    pub fn set_username(&mut self, username: &str) -> Result<()> {
        credentials(username, "")?;
        self.given.username = Some(username.to_owned());
        self.given.fallback_token = None;
        Ok(())
    }

    /// An empty token is what an unset variable gives, and must not end a login.
    pub fn set_token(&mut self, text: &str) -> Result<()> {
        if let Some(token) = token(text)? {
            self.given.token = Some(token);
            self.given.fallback_token = None;
        }
        Ok(())
    }

    pub fn set_max_body(&mut self, bytes: i64) -> Result<()> {
        let positive = usize::try_from(bytes).ok().filter(|bytes| *bytes > 0);
        let rejected =
            || Error::invalid_argument("bytes", format_args!("{bytes} is not a size that an answer can have"));
        self.max_body = positive.ok_or_else(rejected)?;
        Ok(())
    }

    pub fn set_max_mirror_age(&mut self, ms: i64) -> Result<()> {
        if !u64::try_from(ms).is_ok_and(|ms| MIRROR_AGES.contains(&Duration::from_millis(ms))) {
            return Err(Error::invalid_argument("ms", format_args!("is {ms}, but must be from 5000 to 3600000")));
        }
        self.max_mirror_age = Duration::from_millis(ms.unsigned_abs());
        Ok(())
    }

    pub fn set_keys_prefix(&mut self, prefix: &str) -> Result<()> {
        self.keys.prefix = key_path::encoded_prefix(prefix)?;
        Ok(())
    }

    pub fn set_v3_root(&mut self, root: &str) -> Result<()> {
        self.keys.root = key_path::root("root", root)?;
        Ok(())
    }
}

/// An empty user name and password mean none.
pub fn credentials(username: &str, password: &str) -> Result<Option<Credentials>> {
    if username.contains(':') {
        return Err(Error::invalid_argument("username", "has a colon, which Basic authentication cannot carry"));
    }
    require_name(username, password)?;
    if username.is_empty() {
        return Ok(None);
    }
    Ok(Some(Credentials::new(username, password)))
}

/// Without its name, the client would act as a guest or as its certificate's user.
fn require_name(username: &str, password: &str) -> Result<()> {
    if username.is_empty() && !password.is_empty() {
        let why =
            "has no user name; give one as username or ETCDCTL_USER, or leave out the password and ETCDCTL_PASSWORD";
        return Err(Error::invalid_argument("password", why));
    }
    Ok(())
}

/// An empty token means none.
pub fn token(token: &str) -> Result<Option<Credentials>> {
    if !token.bytes().all(|byte| byte.is_ascii_graphic()) {
        let why = "has a space, a line break or a character outside ASCII; give the token alone";
        return Err(Error::invalid_argument("token", why));
    }
    if token.is_empty() {
        return Ok(None);
    }
    Ok(Some(Credentials::from_token(token)))
}

/// Reads a list of endpoints as etcdctl does.
pub fn parse_endpoints(argument: &str, list: &str) -> Result<Vec<Url>> {
    if list.is_empty() {
        return Err(Error::invalid_argument(argument, "gives no endpoint; give URLs, or leave it out for the default"));
    }
    text::refuse_decoration(argument, list)?;
    let entries: Vec<String> = list.split(',').map(str::trim).map(with_full_scheme).collect();
    // The path of a socket may have spaces, and would swallow the endpoints after it.
    if entries.iter().any(|entry| entry.split_once(char::is_whitespace).is_some_and(|(_, rest)| rest.contains(':'))) {
        return Err(Error::invalid_argument(argument, "has a space between endpoints; endpoints have commas between"));
    }
    Url::parse_list(&entries.join(",")).map_err(|why| Error::invalid_argument(argument, why))
}

/// Completes `:2379` and `unix:/path`.
fn with_full_scheme(entry: &str) -> String {
    match entry.split_once(':') {
        Some(("", port)) => format!("localhost:{port}"),
        // With only digits, a port was meant.
        Some((scheme, path))
            if ["unix", "unixs"].iter().any(|known| known.eq_ignore_ascii_case(scheme))
                && !path.starts_with("//")
                && !path.bytes().all(|byte| byte.is_ascii_digit()) =>
        {
            format!("{scheme}://{path}")
        }
        _ => entry.to_owned(),
    }
}

/// 0 means no timeout. Negative values are rejected.
pub fn timeout_from_ms(argument: &str, ms: i64) -> Result<Option<Duration>> {
    match u64::try_from(ms) {
        Ok(0) => Ok(None),
        Ok(ms) => Ok(Some(Duration::from_millis(ms))),
        Err(_) => Err(Error::invalid_argument(argument, format_args!("{ms} is negative; 0 means none"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endpoints_are_taken_all_or_none() {
        let mut config = Config::default();
        config.add_endpoints("http://a:1, http://b:2").expect("valid");
        assert!(config.add_endpoints("http://c:3,nonsense").is_err());
        assert!(config.add_endpoints("http://c:3 http://d:4").is_err());
        assert!(config.add_endpoints("http://c:3,").is_err());
        let urls: Vec<_> = config.endpoints.iter().map(|endpoint| endpoint.url()).collect();
        assert_eq!(urls, ["http://a:1", "http://b:2"]);
    }

    #[test]
    fn an_endpoint_without_scheme_is_encrypted_where_tls_is_set_up_before_or_after_it() {
        let urls_with = |settings: [fn(&mut Config) -> Result<()>; 2]| {
            let mut config = Config::default();
            settings.iter().try_for_each(|set| set(&mut config)).expect("valid");
            config.complete().expect("complete");
            let later = config.endpoints_from("endpoints", "b:2").expect("valid");
            config
                .endpoints
                .iter()
                .chain(later.iter().map(|endpoint| &***endpoint))
                .map(|endpoint| endpoint.url().to_owned())
                .collect::<Vec<_>>()
        };
        let endpoints: fn(&mut Config) -> Result<()> = |config| config.add_endpoints("a:1,http://c:3");
        let encrypted = ["https://a:1", "http://c:3", "https://b:2"];
        let mention: fn(&mut Config) -> Result<()> = |config| {
            config.tls.chosen_by("server_name");
            Ok(())
        };
        assert_eq!(urls_with([endpoints, mention]), encrypted);
        assert_eq!(urls_with([mention, endpoints]), encrypted);
        let beside_another = urls_with([endpoints, |config| config.add_endpoints("https://d:4")]);
        assert_eq!(beside_another, ["https://a:1", "http://c:3", "https://d:4", "https://b:2"]);
        assert_eq!(urls_with([endpoints, |_| Ok(())]), ["http://a:1", "http://c:3", "http://b:2"]);
    }

    #[test]
    fn the_path_of_the_api_is_refused_when_the_prefix_of_keys_is_known() {
        let mut config = Config::default();
        config.add_endpoints("http://a:1/v2/keys").expect("with another prefix it is right");
        let rejected = config.clone().complete().expect_err("twice /v2/keys");
        assert!(rejected.message().starts_with("url: 'http://a:1/v2/keys': "), "{rejected}");
        config.set_keys_prefix("").expect("none");
        config.complete().expect("once /v2/keys");
    }

    #[test]
    fn what_was_refused_is_told_until_it_is_set() {
        let mut config = Config::default();
        let mut set = |url: &str| config.apply(Setting::Proxy, |config| config.set_proxy(Some(url)));
        set("http://p:1").expect("valid");
        set("proxy").expect_err("no URL");
        let rejected = config.clone().complete().expect_err("past the proxy");
        assert!(rejected.message().starts_with("proxy: url: 'proxy': "), "{rejected}");
        config.apply(Setting::Proxy, |config| config.set_proxy(None)).expect("none");
        config.complete().expect("without a proxy");
    }

    #[test]
    fn an_endpoint_or_authority_that_was_refused_matters_where_there_is_no_other() {
        let mut config = Config::default();
        let add = |config: &mut Config, url: &str| config.apply(Setting::Endpoint, |config| config.add_endpoints(url));
        let add_ca =
            |config: &mut Config, pem: &[u8]| config.apply(Setting::Authority, |config| config.tls.add_ca_pem(pem));
        add(&mut config, "ftp://a").expect_err("no scheme of ours");
        assert!(config.clone().complete().expect_err("no endpoint").message().starts_with("url: 'ftp://a': "));
        add(&mut config, "http://a:1").expect("valid");
        add(&mut config, "ftp://a").expect_err("no scheme of ours");
        config.clone().complete().expect("there is another");
        add_ca(&mut config, b"nonsense").expect_err("no PEM");
        config.clone().complete().expect_err("the authorities of the system are others");
        config.tls.add_ca_file("/ca.pem").expect("a path");
        config.complete().expect("there is another");
    }

    #[test]
    fn a_limit_is_positive() {
        let mut config = Config::default();
        config.set_max_body(1).expect("one byte");
        assert!(config.set_max_body(0).is_err());
        assert!(config.set_max_body(-1).expect_err("negative").message().starts_with("bytes: "));
        assert_eq!(config.max_body, 1);
    }

    #[test]
    fn zero_is_no_timeout_and_less_is_refused() {
        assert_eq!(timeout_from_ms("ms", 0).expect("none"), None);
        assert_eq!(timeout_from_ms("ms", 5).expect("five"), Some(Duration::from_millis(5)));
        assert!(timeout_from_ms("ms", -1).expect_err("negative").message().starts_with("«ms»: "));
    }
}
