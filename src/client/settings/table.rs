//! One row for each plain setting. scripts/generate/settings reads this file, so each field of a row stays on one line.

use std::time::Duration;

use super::value::Value;
use crate::cluster::config::{Config, MIRROR_AGES, Protocol, SelectionMode, Setting, parse_endpoints};
use crate::common::error::{Error, Result};
use crate::common::secrets::Credentials;
use crate::common::{memory, percent, text};
use crate::net::cluster_id::ClusterId;
use crate::net::extra_headers::ExtraHeaders;
use crate::net::http::carrier::Carrier;
use crate::net::url::Url;
use crate::types::kv::range::{Namespace, ReceiptPrefix};

#[expect(dead_code, reason = "the generators read the other fields")]
pub struct Row {
    pub name: &'static str,
    /// Its heading on the page of settings.
    pub subject: &'static str,
    pub kind: Kind,
    pub help: &'static str,
    /// Completes "must be".
    pub accepts: &'static str,
    pub default: &'static str,
    /// A valid value for tests. Empty if it has to be made first.
    pub example: &'static str,
    /// The variables that `environment.rs` reads for it.
    pub variables: &'static str,
    /// What a refused value leaves in doubt, so that no client is made with it.
    pub guards: Option<Setting>,
    pub set: fn(&mut Config, &Value<'_>) -> Result<()>,
    /// The value in force. Empty if there is none.
    pub get: fn(&Config) -> String,
}

/// Decides the type of a setting in each package.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Flag,
    Duration,
    Integer,
    Choice,
    Text,
    List,
    Headers,
    Secret,
    Path,
    Prefix,
    Bytes,
    Pem,
}

impl Row {
    /// Whether spaces, quotes and line ends can be part of the value.
    pub fn is_verbatim(&self) -> bool {
        matches!(self.kind, Kind::Secret | Kind::Path | Kind::Prefix | Kind::Bytes) || self.name == "username"
    }
}

#[rustfmt::skip]
pub const ROWS: &[Row] = &[
    Row {
        name: "endpoints",
        subject: "Endpoints",
        kind: Kind::List,
        help: "The URLs of the members.",
        accepts: "URLs with commas between them",
        default: "http://127.0.0.1:2379",
        example: "http://127.0.0.1:2379,http://127.0.0.1:22379",
        variables: "ETCDCTL_ENDPOINTS ETCD_ENDPOINTS",
        guards: Some(Setting::Endpoint),
        set: |config, value| parse_endpoints(value.name, value.text()?).map(|urls| config.endpoints = urls),
        get: |config| config.endpoints.iter().map(Url::url).collect::<Vec<_>>().join(","),
    },
    Row {
        name: "wait_for_ready",
        subject: "Endpoints",
        kind: Kind::Flag,
        help: "A call that no endpoint has accepted tries again until its deadline. Otherwise it fails when each endpoint has failed once.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.waits_for_ready = on),
        get: |config| config.waits_for_ready.to_string(),
    },
    Row {
        name: "cluster_id",
        subject: "Endpoints",
        kind: Kind::Text,
        help: "A server that reports another id, such as a member that has lost its data, gets no calls.",
        accepts: "up to 16 hexadecimal digits, as in a response, or 0 for none",
        default: "none",
        example: "cdf818194e3a8c32",
        variables: "",
        guards: Some(Setting::ClusterId),
        set: |config, value| value.read(cluster_id).map(|id| config.cluster_id = ClusterId::new(id)),
        get: |config| config.cluster_id.map(|id| format!("{:x}", id.number())).unwrap_or_default(),
    },
    Row {
        name: "selection",
        subject: "Endpoints",
        kind: Kind::Choice,
        help: "Which endpoint to use. With random, the client keeps one until it fails. With balanced, it returns to its first choice when that has recovered. With nearest, it measures the latencies, and with leader, a sync of the endpoints chooses the leader.",
        accepts: "random, leader, nearest or balanced",
        default: "random",
        example: "nearest",
        variables: "",
        guards: None,
        set: |config, value| value.choice(SELECTIONS).map(|mode| config.selection_mode = mode),
        get: |config| shown_choice(SELECTIONS, config.selection_mode),
    },
    Row {
        name: "proxy",
        subject: "Endpoints",
        kind: Kind::Text,
        help: "The HTTP proxy for all endpoints.",
        accepts: "a URL such as http://host:port, or empty for none",
        default: "from HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY",
        example: "http://127.0.0.1:3128",
        variables: "",
        guards: Some(Setting::Proxy),
        set: |config, value| config.set_proxy(value.optional_text()?),
        get: |config| config.proxy.shown(),
    },
    Row {
        name: "headers",
        subject: "Endpoints",
        kind: Kind::Headers,
        help: "Headers for every request to an endpoint, as a proxy may need, also authorization and host. Each value adds to the earlier ones, and an empty one removes all.",
        accepts: "NAME: VALUE, or several with commas between them",
        default: "none",
        example: "x-tenant: blue",
        variables: "",
        guards: Some(Setting::Headers),
        set: |config, value| set_headers(config, value.text()?),
        get: |config| config.headers.shown(),
    },
    Row {
        name: "max_redirects",
        subject: "Endpoints",
        kind: Kind::Integer,
        help: "How many redirects to follow at each endpoint.",
        accepts: "a whole number, or 0 to follow none",
        default: "10",
        example: "3",
        variables: "",
        guards: None,
        set: |config, value| value.read(count).map(|max| config.max_redirects = max),
        get: |config| config.max_redirects.to_string(),
    },
    Row {
        name: "request_timeout",
        subject: "Timeouts and limits",
        kind: Kind::Duration,
        help: "The limit of a call that has no context or timeout of its own.",
        accepts: "a duration with a unit, such as 500ms or 1m30s, or 0 for no limit",
        default: "5s",
        example: "3s",
        variables: "ETCDCTL_COMMAND_TIMEOUT",
        guards: None,
        set: |config, value| value.timeout().map(|timeout| config.request_timeout = timeout),
        get: |config| shown_time(config.request_timeout),
    },
    Row {
        name: "connect_timeout",
        subject: "Timeouts and limits",
        kind: Kind::Duration,
        help: "The limit for one connection, including DNS, the proxy and TLS.",
        accepts: "a duration with a unit, such as 500ms or 1m30s, or 0 for no limit",
        default: "30s",
        example: "3s",
        variables: "ETCDCTL_DIAL_TIMEOUT",
        guards: None,
        set: |config, value| value.timeout().map(|timeout| config.connect_timeout = timeout),
        get: |config| shown_time(config.connect_timeout),
    },
    Row {
        name: "header_timeout",
        subject: "Timeouts and limits",
        kind: Kind::Duration,
        help: "The limit for one attempt at one endpoint, until the response begins.",
        accepts: "a duration with a unit, such as 500ms or 1m30s, or 0 for no limit",
        default: "0",
        example: "3s",
        variables: "",
        guards: None,
        set: |config, value| value.timeout().map(|timeout| config.header_timeout = timeout),
        get: |config| shown_time(config.header_timeout),
    },
    Row {
        name: "max_response_bytes",
        subject: "Timeouts and limits",
        kind: Kind::Integer,
        help: "The limit of one response or watch event.",
        accepts: "a number of bytes above 0, such as 1048576 or 64MiB",
        default: "256MiB",
        example: "1048576",
        variables: "",
        guards: None,
        set: |config, value| config.set_max_body(value.read(|text| text::size(text).filter(|bytes| *bytes > 0))?),
        get: |config| config.max_body.to_string(),
    },
    Row {
        name: "username",
        subject: "Authentication",
        kind: Kind::Text,
        help: "The user who logs in, unless there is a token.",
        accepts: "a name without a colon, or empty for none",
        default: "none",
        example: "app",
        variables: "ETCDCTL_USER",
        guards: Some(Setting::Credentials),
        set: |config, value| config.set_username(value.text()?),
        get: |config| credentials(config).map(|login| login.username().to_owned()).unwrap_or_default(),
    },
    Row {
        name: "password",
        subject: "Authentication",
        kind: Kind::Secret,
        help: "That user's password.",
        accepts: "any text",
        default: "none",
        example: "secret",
        variables: "ETCDCTL_PASSWORD",
        guards: Some(Setting::Password),
        set: |config, value| value.text().map(|text| config.given.password = Some(text.to_owned())),
        get: |config| shown_secret(config, false),
    },
    Row {
        name: "token",
        subject: "Authentication",
        kind: Kind::Secret,
        help: "A token that was issued elsewhere, in place of the login. It works only over v3, and the client cannot renew it.",
        accepts: "visible ASCII characters; an empty one changes nothing",
        default: "none",
        example: "a.b.c",
        variables: "ETCDCTL_AUTH_JWT_TOKEN",
        guards: Some(Setting::Token),
        set: |config, value| config.set_token(value.text()?),
        get: |config| shown_secret(config, true),
    },
    Row {
        name: "ca_file",
        subject: "TLS",
        kind: Kind::Path,
        help: "A PEM file with the CAs to trust, which is reloaded when it changes. Each value adds to the earlier ones.",
        accepts: "a path",
        default: "none",
        example: "ca.pem",
        variables: "ETCDCTL_CACERT",
        guards: Some(Setting::Authority),
        set: |config, value| config.tls.add_ca_file(value.path()?),
        get: |config| config.tls.shown("ca_file"),
    },
    Row {
        name: "ca_pem",
        subject: "TLS",
        kind: Kind::Pem,
        help: "The CAs to trust. Each value adds to the earlier ones.",
        accepts: "PEM text",
        default: "none",
        example: "",
        variables: "",
        guards: Some(Setting::Authority),
        set: |config, value| config.tls.add_ca_pem(value.bytes),
        get: |config| config.tls.shown("ca_pem"),
    },
    Row {
        name: "system_roots",
        subject: "TLS",
        kind: Kind::Flag,
        help: "Whether the system's CAs are trusted.",
        accepts: "true or false",
        default: "true, unless a CA is given",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.tls.chosen_by("system_roots").set_system_roots(on)),
        get: |config| config.tls.shown("system_roots"),
    },
    Row {
        name: "cert_file",
        subject: "TLS",
        kind: Kind::Path,
        help: "A PEM file with the client's certificate, and perhaps its key, which is reloaded when it changes.",
        accepts: "a path",
        default: "none",
        example: "client.pem",
        variables: "ETCDCTL_CERT",
        guards: Some(Setting::ClientCertificate),
        set: |config, value| config.set_cert_file(value.path()?),
        get: |config| config.tls.shown("cert_file"),
    },
    Row {
        name: "key_file",
        subject: "TLS",
        kind: Kind::Path,
        help: "A PEM file with the key of that certificate.",
        accepts: "a path",
        default: "the file of the certificate",
        example: "client-key.pem",
        variables: "ETCDCTL_KEY",
        guards: Some(Setting::ClientKey),
        set: |config, value| config.set_key_file(value.path()?),
        get: |config| config.tls.shown("key_file"),
    },
    Row {
        name: "cert_pem",
        subject: "TLS",
        kind: Kind::Pem,
        help: "The client's certificate, and perhaps its key. It is checked when the client is created.",
        accepts: "PEM text",
        default: "none",
        example: "",
        variables: "",
        guards: Some(Setting::ClientCertificate),
        set: |config, value| pem(value).map(|pem| config.given.cert_pem = Some(pem)),
        get: |config| config.tls.shown("cert_pem"),
    },
    Row {
        name: "key_pem",
        subject: "TLS",
        kind: Kind::Pem,
        help: "The key of that certificate.",
        accepts: "PEM text",
        default: "the text of the certificate",
        example: "",
        variables: "",
        guards: Some(Setting::ClientKey),
        set: |config, value| pem(value).map(|pem| config.given.key_pem = Some(pem)),
        get: |config| config.tls.shown("key_pem"),
    },
    Row {
        name: "key_password",
        subject: "TLS",
        kind: Kind::Secret,
        help: "The password of a key that is encrypted in PKCS#8.",
        accepts: "any text",
        default: "none",
        example: "secret",
        variables: "",
        guards: None,
        set: |config, value| value.text().map(|text| config.tls.set_key_password(Some(text.as_bytes()).filter(|bytes| !bytes.is_empty()))),
        get: |config| config.tls.shown("key_password"),
    },
    Row {
        name: "server_name",
        subject: "TLS",
        kind: Kind::Text,
        help: "The name that a server's certificate must have.",
        accepts: "a DNS name or an IP address",
        default: "the endpoint's host",
        example: "etcd.test",
        variables: "",
        guards: Some(Setting::ServerName),
        set: |config, value| config.tls.set_server_name(value.optional_text()?),
        get: |config| config.tls.shown("server_name"),
    },
    Row {
        name: "insecure_skip_verify",
        subject: "TLS",
        kind: Kind::Flag,
        help: "Accepts any server certificate. Use it only for tests.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "ETCDCTL_INSECURE_SKIP_TLS_VERIFY",
        guards: None,
        set: |config, value| value.flag().map(|on| config.tls.chosen_by("insecure_skip_verify").set_insecure_skip_verify(on)),
        get: |config| config.tls.shown("insecure_skip_verify"),
    },
    Row {
        name: "namespace",
        subject: "The v3 API",
        kind: Kind::Bytes,
        help: "A prefix for all keys, including those of mirrors, locks and registrations. No separator is added.",
        accepts: "at most 64 KiB",
        default: "none",
        example: "app/",
        variables: "",
        guards: Some(Setting::Namespace),
        set: |config, value| Namespace::new(value.bytes).map(|namespace| config.namespace = namespace),
        get: |config| String::from_utf8_lossy(config.namespace.prefix()).into(),
    },
    Row {
        name: "receipts",
        subject: "The v3 API",
        kind: Kind::Bytes,
        help: "Turns receipts on, and stores them below this key prefix. The client can then retry a write without applying it twice.",
        accepts: "a key prefix of at most 64 KiB, or empty for none",
        default: "none",
        example: "receipts/",
        variables: "",
        guards: Some(Setting::Receipts),
        set: |config, value| (!value.bytes.is_empty()).then(|| ReceiptPrefix::new(value.bytes)).transpose().map(|prefix| config.receipts = prefix),
        get: |config| String::from_utf8_lossy(config.receipts.as_ref().map_or(&[], ReceiptPrefix::prefix)).into(),
    },
    Row {
        name: "batch_reads",
        subject: "The v3 API",
        kind: Kind::Flag,
        help: "Concurrent gets of single keys share a request. Their results are the same, but etcd counts transactions.",
        accepts: "true or false",
        default: "true",
        example: "false",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.batches_reads = on),
        get: |config| config.batches_reads.to_string(),
    },
    Row {
        name: "batch_writes",
        subject: "The v3 API",
        kind: Kind::Flag,
        help: "Concurrent puts and deletes of single keys without a condition share a request, and then also a revision.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.batches_writes = on),
        get: |config| config.batches_writes.to_string(),
    },
    Row {
        name: "batch_transactions",
        subject: "The v3 API",
        kind: Kind::Flag,
        help: "Concurrent conditional writes and small transactions on different keys share a request, and then also a revision.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.batches_transactions = on),
        get: |config| config.batches_transactions.to_string(),
    },
    Row {
        name: "combine_updates",
        subject: "The v3 API",
        kind: Kind::Flag,
        help: "Concurrent updates of one key build on each other and share a commit. Watchers miss the values in between.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.combines_updates = on),
        get: |config| config.combines_updates.to_string(),
    },
    Row {
        name: "max_mirror_age",
        subject: "The v3 API",
        kind: Kind::Duration,
        help: "How stale a connected mirror may be. A higher age costs etcd fewer requests.",
        accepts: "a duration with a unit, from 5s to 1h",
        default: "5s",
        example: "10s",
        variables: "",
        guards: None,
        set: |config, value| value.duration(MIRROR_AGES).map(|age| config.max_mirror_age = age),
        get: |config| shown_time(Some(config.max_mirror_age)),
    },
    Row {
        name: "protocol",
        subject: "The keys API",
        kind: Kind::Choice,
        help: "The API of etcd that serves the keys API, members, users and roles. With auto, it is v2 if the cluster serves that.",
        accepts: "auto, v2 or v3",
        default: "auto",
        example: "v3",
        variables: "",
        guards: Some(Setting::Protocol),
        set: |config, value| value.choice(PROTOCOLS).map(|protocol| config.protocol = protocol),
        get: |config| shown_choice(PROTOCOLS, config.protocol),
    },
    Row {
        name: "v2_transport",
        subject: "The keys API",
        kind: Kind::Choice,
        help: "The library that carries requests over v2. hyper takes less processor time.",
        accepts: "reqwest or hyper",
        default: "reqwest",
        example: "hyper",
        variables: "",
        guards: None,
        set: |config, value| value.choice(CARRIERS).map(|carrier| config.v2_transport = carrier),
        get: |config| shown_choice(CARRIERS, config.v2_transport),
    },
    Row {
        name: "v3_root",
        subject: "The keys API",
        kind: Kind::Prefix,
        help: "The prefix below which the keys are stored over v3.",
        accepts: "a key such as /team/app",
        default: "none",
        example: "/team/app",
        variables: "",
        guards: Some(Setting::V3Root),
        set: |config, value| config.set_v3_root(value.text()?),
        get: |config| config.keys.root.clone(),
    },
    Row {
        name: "keys_prefix",
        subject: "The keys API",
        kind: Kind::Prefix,
        help: "The URL path before every key over v2.",
        accepts: "a path such as /v2/keys",
        default: "/v2/keys",
        example: "/v2/keys/team",
        variables: "",
        guards: Some(Setting::KeysPrefix),
        set: |config, value| config.set_keys_prefix(value.text()?),
        get: |config| percent::decode(if config.keys.prefix.is_empty() { "/" } else { &config.keys.prefix }),
    },
    Row {
        name: "new_keys_as_set",
        subject: "The keys API",
        kind: Kind::Flag,
        help: "Over v3, a watcher reports a new key as set, and not as create.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.keys.new_keys_as_set = on),
        get: |config| config.keys.new_keys_as_set.to_string(),
    },
    Row {
        name: "quorum_reads",
        subject: "The keys API",
        kind: Kind::Flag,
        help: "A get sees every acknowledged write. Otherwise a member answers from its own copy, which can be old.",
        accepts: "true or false",
        default: "true",
        example: "false",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.keys.quorum_reads = on),
        get: |config| config.keys.quorum_reads.to_string(),
    },
    Row {
        name: "refuse_isolated",
        subject: "The keys API",
        kind: Kind::Flag,
        help: "A get without a quorum skips a member that has been cut off from the majority for 3 s.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.refuse_isolated = on),
        get: |config| config.refuse_isolated.to_string(),
    },
    Row {
        name: "resend_sets",
        subject: "The keys API",
        kind: Kind::Flag,
        help: "A plain set is retried after it may have reached a member, so it can be applied twice, or over a newer value.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.keys.resend_sets = on),
        get: |config| config.keys.resend_sets.to_string(),
    },
    Row {
        name: "operation_label",
        subject: "Logging, tracing and metrics",
        kind: Kind::Flag,
        help: "The metrics of calls get a label with the name of their operation.",
        accepts: "true or false",
        default: "false",
        example: "true",
        variables: "",
        guards: None,
        set: |config, value| value.flag().map(|on| config.has_operation_label = on),
        get: |config| config.has_operation_label.to_string(),
    },
];

const SELECTIONS: &[(&str, SelectionMode)] = &[
    ("random", SelectionMode::Random),
    ("leader", SelectionMode::Leader),
    ("nearest", SelectionMode::Nearest),
    ("balanced", SelectionMode::Balanced),
];

const CARRIERS: &[(&str, Carrier)] = &[("reqwest", Carrier::Reqwest), ("hyper", Carrier::Hyper)];

const PROTOCOLS: &[(&str, Protocol)] = &[
    ("auto", Protocol::Auto),
    ("v2", Protocol::V2),
    ("v3", Protocol::V3),
    ("0", Protocol::Auto),
    ("2", Protocol::V2),
    ("3", Protocol::V3),
];

fn count(text: &str) -> Option<u32> {
    text.parse::<i32>().ok()?.try_into().ok()
}

fn cluster_id(text: &str) -> Option<u64> {
    let text = if text.is_empty() { "0" } else { text };
    let digits = text.strip_prefix("0x").or(text.strip_prefix("0X")).unwrap_or(text);
    u64::from_str_radix(digits, 16).ok().filter(|_| digits.len() <= 16 && !digits.starts_with('+'))
}

fn pem(value: &Value<'_>) -> Result<Vec<u8>> {
    memory::copy_bytes(value.bytes, "certificates and keys")
}

fn set_headers(config: &mut Config, list: &str) -> Result<()> {
    match list {
        "" => config.headers = ExtraHeaders::default(),
        // It would become part of the last header.
        _ if list.trim_end().ends_with(',') => {
            return Err(Error::invalid_argument("headers", "ends with a comma; remove it"));
        }
        _ => config.headers.add_list(list)?,
    }
    Ok(())
}

fn shown_time(time: Option<Duration>) -> String {
    match time.unwrap_or_default().as_millis() {
        0 => "0".to_owned(),
        ms if ms % 1000 == 0 => format!("{}s", ms / 1000),
        ms => format!("{ms}ms"),
    }
}

fn shown_choice<T: PartialEq>(choices: &[(&str, T)], chosen: T) -> String {
    choices.iter().find(|(_, value)| *value == chosen).map_or("", |(name, _)| name).to_owned()
}

/// A configuration that could not be completed has only those that were given.
fn credentials(config: &Config) -> Option<Credentials> {
    config.credentials.clone().or_else(|| config.given.credentials())
}

/// `describe` hides it.
fn shown_secret(config: &Config, is_token: bool) -> String {
    let credentials = credentials(config).filter(|credentials| credentials.token().is_some() == is_token);
    credentials.map(|credentials| credentials.password().to_owned()).unwrap_or_default()
}
