package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"net"
	"strings"
	"time"
)

// Config is how to reach a cluster. What is left empty has the library's default. fmt and encoding/json leave out its
// secrets, but fmt cannot where it is an unexported field of another struct.
type Config struct {
	Endpoints      []string      // URLs; none, an empty list too: http://127.0.0.1:2379
	Username       string        //
	Password       string        //
	ConnectTimeout time.Duration // for one connection
	HeaderTimeout  time.Duration // for one attempt, until the answer begins
	MaxMirrorAge   time.Duration // default 5 s; more costs etcd fewer requests
	KeysPrefix     string        // default /v2/keys
	V3Root         string        // what the keys of etcd v3 begin with, such as /team/app; only for Client.Keys
	QuorumReads    bool          // every Get is a quorum read
	SelectLeader   bool          // ask the leader alone
	Proxy          string        // URL; default: from the environment
	CAFile         string        // PEM; once given, only these are trusted
	CertFile       string        // PEM, of the client
	KeyFile        string        // PEM, of the client
	ServerName     string        // that certificates are checked for

	CAPEM              []byte // like CAFile
	CertPEM            []byte // like CertFile
	KeyPEM             []byte // like KeyFile
	SystemRoots        bool   // trust the system's authorities beside CAFile and CAPEM
	InsecureSkipVerify bool   // accept any certificate; only for tests

	Namespace        string        // put before every key of KV, mirrors, locks and registrations
	Protocol         int           // 2 or 3 for the keys API, members, users and roles; 0: v2 if it is served
	MaxResponseBytes int64         // default 256 MiB
	MaxRedirects     int           // default 10; negative: none
	RefuseIsolated   bool          // Client.Get skips members that are cut off from the majority
	NoResendSets     bool          // a Set that may have reached a member is not sent again
	NewKeysAsSet     bool          // over v3, a watcher of Client.Keys reports a new key as "set", and not as "create"
	CloseTimeout     time.Duration // for Client.Close, and for the release in WithLock; default 5 s

	// Log receives the messages up to LogLevel (default LogWarn), possibly several at once. The library waits for it, so it must
	// return quickly and must not use the client.
	Log      func(level LogLevel, message string) `json:"-"`
	LogLevel LogLevel

	// Receipts is a prefix, inside the namespace, below which the client may keep a few keys. With them, it sends a write of KV
	// again until it knows the outcome, and the write is applied at most once.
	Receipts string

	WaitForReady   bool // a call that no endpoint has taken tries again until its context ends
	SelectNearest  bool // measure the endpoints, and use one that is clearly faster
	OperationLabel bool // the metrics of calls have the label "operation"
	Hook           Hook `json:"-"` // runs around each call, for tracing

	Token string // one that was issued elsewhere, in place of Username and Password; the client cannot renew it

	ClusterID uint64 // as in a KVResponse; servers of any other cluster then get no calls

	// Dialer opens every connection, in place of the library's DNS and of any proxy. If request.TLS is set, the library runs TLS
	// over conn, unless didTLS says that conn is encrypted and its server verified. The client closes conn. The text of err
	// becomes part of the endpoint's ErrConnect.
	//
	// Dialer may block, and runs in up to 64 goroutines at once, 16 for one endpoint. ctx ends when the client no longer waits
	// for it, and has none of a call's values. Neither calls nor Close wait beyond that. Dialer must not use the client.
	Dialer func(ctx context.Context, request DialRequest) (conn net.Conn, didTLS bool, err error) `json:"-"`
}

func (config Config) c() (*C.etcd_config, error) {
	c := C.etcd_config_new()
	if c == nil {
		return nil, statusError(ErrNoMemory)
	}
	if err := config.fill(c); err != nil {
		C.etcd_config_free(c)
		return nil, err
	}
	return c, nil
}

func (config Config) fill(c *C.etcd_config) error {
	var a arguments
	defer a.free()
	set := setter{config: c, arguments: &a}
	if len(config.Endpoints) > 0 {
		set.by("endpoints", C.etcd_config_add_endpoint(c, a.text("endpoints", strings.Join(config.Endpoints, ","))))
	}
	if config.Username != "" {
		set.by("user name", C.etcd_config_set_credentials(c, a.text("user name", config.Username), a.text("password", config.Password)))
	}
	if config.Token != "" {
		set.by("token", C.etcd_config_set_token(c, a.text("token", config.Token)))
	}
	if config.ConnectTimeout != 0 {
		set.by("connect timeout", C.etcd_config_set_connect_timeout_ms(c, milliseconds(config.ConnectTimeout)))
	}
	if config.MaxMirrorAge != 0 {
		set.by("max mirror age", C.etcd_config_set_max_mirror_age_ms(c, milliseconds(config.MaxMirrorAge)))
	}
	if config.HeaderTimeout != 0 {
		set.by("header timeout", C.etcd_config_set_header_timeout_ms(c, milliseconds(config.HeaderTimeout)))
	}
	if config.KeysPrefix != "" {
		set.by("keys prefix", C.etcd_config_set_keys_prefix(c, a.text("keys prefix", config.KeysPrefix)))
	}
	if config.V3Root != "" {
		set.by("v3 root", C.etcd_config_set_v3_root(c, a.text("v3 root", config.V3Root)))
	}
	if config.SelectLeader {
		set.by("selection mode", C.etcd_config_set_selection_mode(c, C.ETCD_SELECT_LEADER))
	}
	if config.SelectNearest {
		if config.SelectLeader {
			a.refuse("selection mode: SelectLeader and SelectNearest exclude each other; set one of them")
		}
		set.by("selection mode", C.etcd_config_set_selection_mode(c, C.ETCD_SELECT_NEAREST))
	}
	set.by("quorum reads", C.etcd_config_set_quorum_reads(c, flag(config.QuorumReads)))
	if config.Proxy != "" {
		set.by("proxy", C.etcd_config_set_proxy(c, a.text("proxy", config.Proxy)))
	}
	if config.Dialer != nil {
		set.by("dialer", setDialer(c, config.Dialer))
	}
	config.fillTLS(c, &a, &set)
	config.fillCalls(c, &a, &set)
	if config.Log != nil {
		set.by("log level", setLog(c, config.LogLevel, config.Log))
	}
	return set.err()
}

func (config Config) fillCalls(c *C.etcd_config, a *arguments, set *setter) {
	set.by("namespace", C.etcd_config_set_namespace(c, a.copy(config.Namespace), size(config.Namespace)))
	set.by("protocol", C.etcd_config_set_protocol(c, C.etcd_protocol(config.Protocol)))
	set.by("refuse isolated", C.etcd_config_set_refuse_isolated(c, flag(config.RefuseIsolated)))
	set.by("resend sets", C.etcd_config_set_resend_sets(c, flag(!config.NoResendSets)))
	set.by("new keys as set", C.etcd_config_set_new_keys_as_set(c, flag(config.NewKeysAsSet)))
	set.by("wait for ready", C.etcd_config_set_wait_for_ready(c, flag(config.WaitForReady)))
	set.by("cluster id", C.etcd_config_set_cluster_id(c, C.uint64_t(config.ClusterID)))
	set.by("operation label", C.etcd_config_set_operation_label(c, flag(config.OperationLabel)))
	if config.Receipts != "" {
		set.by("receipts", C.etcd_config_set_receipts(c, a.copy(config.Receipts), size(config.Receipts)))
	}
	if config.Hook != nil {
		set.by("hook", setHook(c))
	}
	if config.MaxResponseBytes != 0 {
		set.by("max response bytes", C.etcd_config_set_max_response_bytes(c, C.int64_t(config.MaxResponseBytes)))
	}
	if config.MaxRedirects > 0 {
		set.by("max redirects", C.etcd_config_set_max_redirects(c, C.int32_t(config.MaxRedirects)))
	} else if config.MaxRedirects < 0 {
		set.by("max redirects", C.etcd_config_set_max_redirects(c, 0))
	}
}

func (config Config) fillTLS(c *C.etcd_config, a *arguments, set *setter) {
	if config.CAFile != "" {
		set.by("CA file", C.etcd_config_add_ca_file(c, a.text("CA file", config.CAFile)))
	}
	if config.CertFile != "" || config.KeyFile != "" {
		set.by("client certificate", C.etcd_config_set_client_cert_files(c,
			a.optional("certificate file", config.CertFile), a.optional("key file", config.KeyFile)))
	}
	if pem := string(config.CAPEM); config.CAPEM != nil {
		set.by("CA", C.etcd_config_add_ca_pem(c, a.copy(pem), size(pem)))
	}
	if cert, key := string(config.CertPEM), string(config.KeyPEM); cert != "" || key != "" {
		set.by("client certificate", C.etcd_config_set_client_cert_pem(c, a.copy(cert), size(cert), a.copy(key), size(key)))
	}
	if config.SystemRoots {
		set.by("system roots", C.etcd_config_set_system_roots(c, 1))
	}
	if config.InsecureSkipVerify {
		set.by("skip verify", C.etcd_config_set_insecure_skip_verify(c, 1))
	}
	if config.ServerName != "" {
		set.by("server name", C.etcd_config_set_server_name(c, a.text("server name", config.ServerName)))
	}
}

// What the first of several setters refused.
type setter struct {
	config    *C.etcd_config
	arguments *arguments
	refused   error
}

func (set *setter) by(what string, status C.etcd_status) {
	if status != C.ETCD_OK && set.refused == nil {
		set.refused = &Error{Status: Status(status), Message: set.reason(what, status)}
	}
}

// A setter tells a status alone, and the library the reason where a client would be made.
func (set *setter) reason(what string, status C.etcd_status) string {
	var client *C.etcd_client
	var err *C.etcd_error
	refused := C.etcd_client_new(set.config, &client, &err)
	C.etcd_client_free(client)
	defer C.etcd_error_free(err)
	if set.config == nil || refused != status || err == nil {
		return what + ": " + Status(status).Error()
	}
	return message(err)
}

func (set *setter) err() error {
	if set.arguments != nil && set.arguments.err != nil {
		return set.arguments.err
	}
	return set.refused
}
