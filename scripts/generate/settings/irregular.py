"""What the table of settings cannot say: names that follow no rule, and the settings that are no text.

A new plain setting needs no entry here.
"""

from dataclasses import dataclass

from .table import Row

# Each value has its names with spaces between them. An empty one means that the language has only the name in the table.
C_NAMES = {
    "endpoints": "etcd_config_add_endpoint",
    "selection": "etcd_config_set_selection_mode",
    **dict.fromkeys(("username", "password"), "etcd_config_set_credentials"),
    **dict.fromkeys(("cert_file", "key_file"), "etcd_config_set_client_cert_files"),
    **dict.fromkeys(("cert_pem", "key_pem"), "etcd_config_set_client_cert_pem"),
}
CPP_NAMES = {"namespace": "key_namespace", "ca_file": "add_ca_file", "ca_pem": "add_ca_pem"}
# These methods are in config.hpp, because their arguments or their meaning differ from the row's.
CPP_BY_HAND = {
    "endpoints": "add_endpoint",
    "cluster_id": "cluster_id",
    "selection": "selection_mode",
    "protocol": "protocol",
    "token": "token",
    **dict.fromkeys(("username", "password"), "credentials"),
    "cert_file": "client_cert_files client_cert_file",
    "key_file": "client_cert_files",
    **dict.fromkeys(("cert_pem", "key_pem"), "client_cert_pem"),
}
RUBY_ALIASES = {"selection_mode": "selection"}


@dataclass(frozen=True)
class GoField:
    name: str
    type: str
    comment: str = ""  # It replaces the row's.


# These fields are applied in config.go, because their type or their meaning differs from the row's.
GO_BY_HAND = {
    "username": [GoField("Username", "string")],
    "cluster_id": [GoField("ClusterID", "uint64")],
    "protocol": [GoField("Protocol", "int", "2 or 3 for the keys API, members, users and roles. With 0, it is v2 if that is served.")],
    "max_redirects": [GoField("MaxRedirects", "int", "How many redirects to follow at each endpoint. Default: 10. Negative: none.")],
    "selection": [
        GoField("SelectLeader", "bool", "Calls go to the leader, after a sync of the endpoints."),
        GoField("SelectNearest", "bool", "The client measures the endpoints, and uses one that is clearly faster."),
        GoField(
            "SelectBalanced",
            "bool",
            "After a failure, the client returns to its random first choice of endpoint once that member has been well for a while. "
            "SelectLeader, SelectNearest and SelectBalanced exclude each other.",
        ),
    ],
}
GO_COMMENTS = {
    "request_timeout": "The limit of a call whose context has no deadline. Waiting for a lock or a change has none. Default: none.",
    "system_roots": "The system's CAs are trusted beside CAFile and CAPEM.",
    "quorum_reads": "A get of the keys API needs no quorum. A member answers from its own copy, which can be old.",
}
GO_NAMES = {"quorum_reads": "LocalReads"}
GO_SPELLINGS = {"ca": "CA", "pem": "PEM", "id": "ID", "tls": "TLS", "url": "URL", "dns": "DNS", "ttl": "TTL", "http": "HTTP"}

GO_OTHER_FIELDS = [
    GoField("CloseTimeout", "time.Duration", "The limit for Client.Close, and for the release in WithLock. Default: 5s."),
    GoField(
        "Log",
        'func(level LogLevel, message string) `json:"-"`',
        "Log receives the messages up to LogLevel, one at a time, on another goroutine. The library does not wait for it, and "
        "discards messages while 1000 are waiting. It must not close the client.",
    ),
    GoField("LogLevel", "LogLevel", "Default: LogWarn."),
    GoField("Hook", 'Hook `json:"-"`', "Hook runs around each call, for tracing."),
    GoField(
        "Dialer",
        'func(ctx context.Context, request DialRequest) (conn net.Conn, didTLS bool, err error) `json:"-"`',
        "Dialer opens every connection, in place of the library's DNS and of any proxy. If request.TLS is set, the library runs TLS over "
        "conn, unless didTLS says that conn is encrypted and its server verified. The client closes conn. The text of err becomes part of "
        "the endpoint's ErrConnect.\n"
        "Dialer may block, and runs in up to 64 goroutines at once, 16 for one endpoint. ctx ends when the client no longer waits for it, "
        "and has none of a call's values. Neither calls nor Close wait beyond that. Dialer must not use the client.",
    ),
    GoField("Settings", "Settings", "Settings by name and as text, as a file has them. They are applied after the other fields."),
]

# The type and the explanation of each keyword.
PYTHON_OTHER_KEYWORDS = {
    "decode": ("bool | str", "Keys and values of the v3 API come out as str, not as bytes. Default: false."),
    "logger": ("logging.Logger | None", "A logging.Logger, whose level is read when the client is made."),
    "hook": ("Hook | None", "It runs before each call, and returns None or the function to run after it."),
}


@dataclass(frozen=True)
class Other:
    """A setting that is no text, for the page. A language that lacks it has no entry in `names`."""

    subject: str
    title: str
    summary: str
    names: dict[str, str]


MONITORING = "Logging, tracing and metrics"
OTHERS = [
    Other(
        "Endpoints",
        "Dialer",
        "Your function [opens the connections](production.md#tunnels-socks-and-your-own-tls), so the client uses no DNS and no proxy.",
        {"C": "etcd_config_set_dialer", "C++": "dialer", "Go": "Dialer"},
    ),
    Other(
        "Timeouts and limits",
        "Close timeout",
        "How long Go waits in `Close`, and for the release in `WithLock`. In the other languages, you pass a timeout to the close call."
        "<br>Default: 5s.",
        {"Go": "CloseTimeout"},
    ),
    Other("The v3 API", "Text instead of bytes", "Keys and values are returned as `str`.<br>Default: false.", {"Python": "decode"}),
    Other(
        MONITORING,
        "Log",
        "Your function or logger receives [the log](errors.md#the-log), up to the level that you choose. "
        "Python and Ruby use the logger's level. In Go the default is `LogWarn`.",
        {"C": "etcd_config_set_log etcd_config_set_log_on_queue", "C++": "log", "Python": "logger", "Ruby": "logger", "Go": "Log LogLevel"},
    ),
    Other(
        MONITORING,
        "Language of the log",
        "The programming language whose function names appear in the log's advice. Each package sets this for you.<br>Default: C.",
        {"C": "etcd_config_set_log_language"},
    ),
    Other(
        MONITORING,
        "Hook",
        "Your functions run [before and after each call](production.md#a-hook-around-each-call), for tracing.",
        {"C": "etcd_config_set_hook etcd_config_set_lazy_futures", "C++": "hook", "Python": "hook",
         "Ruby": "before_call after_call", "Go": "Hook"},
    ),
]

# What the page adds to a row, where a language differs or another page has more.
REMARKS = {
    "endpoints": "In Python and Ruby, you can also pass them as the client's first argument.",
    "wait_for_ready": "See [Waiting for etcd at start](production.md#waiting-for-etcd-at-start).",
    "cluster_id": "See [An endpoint of another cluster](production.md#an-endpoint-of-another-cluster).",
    "selection": "See [Balancing the load](production.md#balancing-the-load).",
    "proxy": "To use no proxy, call `no_proxy()` in C++. In Go write `none`, because an empty field keeps the default.",
    "headers": "Python, Ruby and Go also take a mapping. If a header's value contains a comma, set it by the name `headers.NAME`. "
    "To change one on a running client, call its `set_header`. See [Behind an ingress](production.md#behind-an-ingress).",
    "max_redirects": "To follow none in Go, set the field to a negative number.",
    "request_timeout": "Go has no limit by default, and `ETCDCTL_COMMAND_TIMEOUT` does not give it one.",
    "connect_timeout": "In Go's field, 0 keeps the default.",
    "username": "To change the login of a running client, call its `set_credentials`.",
    "token": "To give a running client a new one, call its `set_token`.",
    "system_roots": "Go's field can only turn this on.",
    "receipts": "See [Receipts](key-value.md#receipts).",
    "batch_reads": "See [Batching](key-value.md#batching). In Go, `NoBatchReads` turns it off.",
    "batch_writes": "See [Batching](key-value.md#batching).",
    "max_mirror_age": "See [Mirrors](watching.md#mirrors).",
    "quorum_reads": "See [Fresh and local reads](errors.md#fresh-and-local-reads). In Go, `LocalReads` turns it off.",
    "operation_label": "See [Prometheus metrics](production.md#prometheus-metrics).",
}

# These have no setting.
OTHER_VARIABLES = {
    "ETCDCTL_INSECURE_TRANSPORT": "If it is `false`, an endpoint without a scheme uses https.",
    "ETCDCTL_DISCOVERY_SRV": "The endpoints come from this domain's SRV records. The call that reads the environment waits for DNS.",
    "ETCDCTL_DISCOVERY_SRV_NAME": "It is appended to the service name in that lookup.",
    "ETCDCTL_INSECURE_DISCOVERY": "If it is `false`, only https endpoints are kept, and their certificates must name the domain. "
    "A client with a CA or a certificate keeps the others only if it is `true`.",
}


def go_name(row: Row) -> str:
    """A flag that is on by default gets a field that turns it off, because Go's zero value must keep the default."""
    if row.name in GO_NAMES:
        return GO_NAMES[row.name]
    name = "".join(GO_SPELLINGS.get(word, word.capitalize()) for word in row.name.split("_"))
    return f"No{name}" if (row.kind, row.default) == ("Flag", "true") else name


def names(row: Row) -> dict[str, str]:
    """The names of a plain setting in each language."""
    return {
        "C": C_NAMES.get(row.name, row.c_setter),
        "C++": (CPP_NAMES | CPP_BY_HAND).get(row.name, row.name),
        "Python": row.name,
        "Ruby": " ".join([row.name, *(alias for alias, name in RUBY_ALIASES.items() if name == row.name)]),
        "Go": " ".join(field.name for field in GO_BY_HAND.get(row.name, [])) or go_name(row),
    }
