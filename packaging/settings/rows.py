"""What the page of settings says about each one. packaging/settings-page checks the names against the sources."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Setting:
    """Each language has its names with spaces between them, or "" if it lacks the setting."""

    title: str
    effect: str
    c: str  # without "etcd_config_"
    cpp: str
    python: str
    go: str
    ruby: str
    default: str = ""  # only where the header's comment has no "Default:"
    variables: str = ""


def usual(title: str, effect: str, setter: str, default: str = "", variables: str = "") -> Setting:
    """A setting that every package names after its C function."""
    name = setter.removeprefix("set_").removesuffix("_ms")
    return Setting(title, effect, setter, name, name, name.title().replace("_", ""), name, default, variables)


CONNECTING = [
    Setting(
        "Endpoints",
        "The URLs of the members. In Python and Ruby they are the first argument of the client.",
        "add_endpoint",
        "add_endpoint",
        "endpoints",
        "Endpoints",
        "endpoints",
        "`http://127.0.0.1:2379`",
        "ETCDCTL_ENDPOINTS ETCD_ENDPOINTS",
    ),
    usual(
        "Wait for etcd at start",
        "A call that no endpoint has accepted tries again until its deadline. Otherwise it fails when each endpoint has failed once.",
        "set_wait_for_ready",
    ),
    Setting(
        "Cluster id",
        "A server that reports another id, such as a member that has lost its data, gets no calls.",
        "set_cluster_id",
        "cluster_id",
        "cluster_id",
        "ClusterID",
        "cluster_id",
    ),
    Setting(
        "Which endpoint to use",
        "A random one, the leader (after a sync of the endpoints), or the nearest by measured latency.",
        "set_selection_mode",
        "selection_mode",
        "selection",
        "SelectLeader SelectNearest",
        "selection selection_mode",
    ),
    usual(
        "HTTP proxy",
        'Its URL. NULL in C, `no_proxy()` in C++ and `""` in Python turn it off.',
        "set_proxy",
        "from `HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY` and `NO_PROXY`, which every client reads",
    ),
    Setting(
        "Dialer",
        "Your function [opens the connections](production.md#tunnels-socks-and-your-own-tls), in place of DNS and the proxy.",
        "set_dialer",
        "dialer",
        "",
        "Dialer",
        "",
    ),
    usual("Redirects", "How many to follow at each endpoint. 0 follows none; in Go, a negative number does.", "set_max_redirects"),
]

LIMITS = [
    Setting(
        "Request timeout",
        "For a call without a context or timeout of its own; 0 means no limit. In Go only the context limits a call.",
        "set_request_timeout_ms",
        "request_timeout",
        "request_timeout",
        "",
        "request_timeout",
        variables="ETCDCTL_COMMAND_TIMEOUT",
    ),
    usual(
        "Connect timeout",
        "For one connection, including DNS, the proxy and TLS. 0 means no limit, except in Go.",
        "set_connect_timeout_ms",
        variables="ETCDCTL_DIAL_TIMEOUT",
    ),
    usual("Header timeout", "For one attempt at one endpoint, until the response begins.", "set_header_timeout_ms", "none"),
    Setting(
        "Close timeout",
        "For `Close`, and for the release in `WithLock`. Other languages pass a timeout to the close call.",
        "",
        "",
        "",
        "CloseTimeout",
        "",
        "5 s",
    ),
    usual("Largest response", "In bytes. It also limits one watch event.", "set_max_response_bytes"),
]

LOGIN = [
    Setting(
        "User and password",
        "A running client has `set_credentials` (C: `etcd_client_set_credentials`, Go: `SetCredentials`).",
        "set_credentials",
        "credentials",
        "username password",
        "Username Password",
        "username password",
        "none",
        "ETCDCTL_USER ETCDCTL_PASSWORD",
    ),
    usual(
        "Token", "A token that was issued elsewhere, in place of the login. Only over v3. The client cannot renew it.", "set_token", "none"
    ),
]

TLS = [
    Setting(
        "CA file",
        "A PEM file with the CAs to trust. It is reloaded when it changes.",
        "add_ca_file",
        "add_ca_file",
        "ca_file",
        "CAFile",
        "ca_file",
        "none",
        "ETCDCTL_CACERT",
    ),
    Setting("CA in memory", "The CAs to trust, as PEM text.", "add_ca_pem", "add_ca_pem", "ca_pem", "CAPEM", "ca_pem", "none"),
    usual("The system's CAs", "Whether they are trusted. Go can only turn this on.", "set_system_roots", "on, unless a CA is given"),
    Setting(
        "Client certificate",
        "The PEM files of the certificate and its key, or one file with both. They are reloaded when they change.",
        "set_client_cert_files",
        "client_cert_files client_cert_file",
        "cert_file key_file",
        "CertFile KeyFile",
        "cert_file key_file",
        "none",
        "ETCDCTL_CERT ETCDCTL_KEY",
    ),
    Setting(
        "Client certificate in memory",
        "The certificate and its key, as PEM text.",
        "set_client_cert_pem",
        "client_cert_pem",
        "cert_pem key_pem",
        "CertPEM KeyPEM",
        "cert_pem key_pem",
        "none",
    ),
    usual("Server name", "The name that a server's certificate must have.", "set_server_name", "the endpoint's host"),
    usual(
        "Skip verification",
        "Accepts any server certificate. Only for tests.",
        "set_insecure_skip_verify",
        variables="ETCDCTL_INSECURE_SKIP_TLS_VERIFY",
    ),
]

V3_API = [
    Setting(
        "Namespace",
        "A prefix for all keys, including those of mirrors, locks and registrations. No separator is added.",
        "set_namespace",
        "key_namespace",
        "namespace",
        "Namespace",
        "namespace",
        "none",
    ),
    usual("Receipts", "The key prefix for [receipts](receipts.md), with which a write is safe to send again.", "set_receipts", "none"),
    usual(
        "Mirror age",
        "The age below which a connected [mirror](mirror.md) stays, from 5 s to 1 hour. A higher one costs etcd fewer requests.",
        "set_max_mirror_age_ms",
    ),
    Setting("Text instead of bytes", "Keys and values are returned as `str`.", "", "", "decode", "", "", "off"),
]

KEYS_API = [
    usual(
        "Protocol", "v2 or v3. It also applies to members, users and roles.", "set_protocol", "v2 if the cluster serves it, otherwise v3"
    ),
    usual("Root over v3", "The prefix below which the keys are stored.", "set_v3_root", "none"),
    usual("Path over v2", "The URL path before every key.", "set_keys_prefix"),
    usual("New keys as set", "Over v3, a watcher reports a new key as `set`, and not as `create`.", "set_new_keys_as_set"),
    usual("Quorum reads", "A get sees every acknowledged write.", "set_quorum_reads"),
    usual("Refuse isolated members", "A get skips a member that has been cut off from the majority for 3 s.", "set_refuse_isolated"),
    Setting(
        "Resend sets",
        "A plain set is retried after it may have reached a member, so it can be applied twice. Go's field turns this off.",
        "set_resend_sets",
        "resend_sets",
        "resend_sets",
        "NoResendSets",
        "resend_sets",
        "on",
    ),
]

MONITORING = [
    Setting(
        "Log",
        "Receives the messages up to a level. Python and Ruby take the level from the logger; Go's default is `LogWarn`.",
        "set_log set_log_on_queue",
        "log",
        "logger",
        "Log LogLevel",
        "logger",
        "none",
    ),
    Setting(
        "Language of the log", "Whose names the advice in log messages uses. Each package sets its own.", "set_log_language", "", "", "", ""
    ),
    Setting(
        "Hook",
        "Runs [before and after each call](metrics.md#a-hook-around-each-call), for tracing.",
        "set_hook",
        "hook",
        "hook",
        "Hook",
        "before_call after_call",
        "none",
    ),
    usual("Operation label", 'The [metrics](metrics.md) of calls get a label such as `operation="kv_put"`.', "set_operation_label"),
]

SUBJECTS = {
    "Endpoints": CONNECTING,
    "Timeouts and limits": LIMITS,
    "Authentication": LOGIN,
    "TLS": TLS,
    "The v3 API": V3_API,
    "The keys API": KEYS_API,
    "Logging, tracing and metrics": MONITORING,
}

# These have no setter.
OTHER_VARIABLES = {
    "ETCDCTL_INSECURE_TRANSPORT": "`false` makes an endpoint without a scheme use https.",
    "ETCDCTL_DISCOVERY_SRV": "A domain whose SRV records replace the endpoints. Reading the environment then waits for DNS.",
    "ETCDCTL_DISCOVERY_SRV_NAME": "A suffix for the service name in that lookup.",
    "ETCDCTL_INSECURE_DISCOVERY": "`false` keeps only the https endpoints of that lookup, and their certificates must name the domain.",
}
