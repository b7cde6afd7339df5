// Code generated from src/client/settings/table.rs by `make generate`. DO NOT EDIT.

//go:build cgo

package etcd

import (
	"context"
	"net"
	"time"
)

// Config is how to reach a cluster. What is left empty has the library's default. fmt and encoding/json leave out its
// secrets, but fmt cannot where it is an unexported field of another struct.
type Config struct {
	// The URLs of the members. Default: http://127.0.0.1:2379.
	Endpoints []string

	// A call that no endpoint has accepted tries again until its deadline. Otherwise it fails when each endpoint has failed once.
	// Default: false.
	WaitForReady bool

	// A server that reports another id, such as a member that has lost its data, gets no calls. Default: none.
	ClusterID uint64

	// Calls go to the leader, after a sync of the endpoints.
	SelectLeader bool

	// The client measures the endpoints, and uses one that is clearly faster.
	SelectNearest bool

	// After a failure, the client returns to its random first choice of endpoint once that member has been well for a while.
	// SelectLeader, SelectNearest and SelectBalanced exclude each other.
	SelectBalanced bool

	// The HTTP proxy for all endpoints. Default: from HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY.
	Proxy string

	// Headers for every request to an endpoint, as a proxy may need, also authorization and host. Each value adds to the earlier
	// ones, and an empty one removes all. Default: none.
	Headers map[string]string

	// How many redirects to follow at each endpoint. Default: 10. Negative: none.
	MaxRedirects int

	// The limit of a call whose context has no deadline. Waiting for a lock or a change has none. Default: none.
	RequestTimeout time.Duration

	// The limit for one connection, including DNS, the proxy and TLS. Default: 30s.
	ConnectTimeout time.Duration

	// The limit for one attempt at one endpoint, until the response begins. Default: 0.
	HeaderTimeout time.Duration

	// The limit of one response or watch event. Default: 256MiB.
	MaxResponseBytes int64

	// The user who logs in, unless there is a token. Default: none.
	Username string

	// That user's password. Default: none.
	Password string

	// A token that was issued elsewhere, in place of the login. It works only over v3, and the client cannot renew it. Default:
	// none.
	Token string

	// A PEM file with the CAs to trust, which is reloaded when it changes. Each value adds to the earlier ones. Default: none.
	CAFile string

	// The CAs to trust. Each value adds to the earlier ones. Default: none.
	CAPEM []byte

	// The system's CAs are trusted beside CAFile and CAPEM.
	SystemRoots bool

	// A PEM file with the client's certificate, and perhaps its key, which is reloaded when it changes. Default: none.
	CertFile string

	// A PEM file with the key of that certificate. Default: the file of the certificate.
	KeyFile string

	// The client's certificate, and perhaps its key. It is checked when the client is created. Default: none.
	CertPEM []byte

	// The key of that certificate. Default: the text of the certificate.
	KeyPEM []byte

	// The password of a key that is encrypted in PKCS#8. Default: none.
	KeyPassword string

	// The name that a server's certificate must have. Default: the endpoint's host.
	ServerName string

	// Accepts any server certificate. Use it only for tests. Default: false.
	InsecureSkipVerify bool

	// A prefix for all keys, including those of mirrors, locks and registrations. No separator is added. Default: none.
	Namespace string

	// Turns receipts on, and stores them below this key prefix. The client can then retry a write without applying it twice.
	// Default: none.
	Receipts string

	// It turns this off: Concurrent gets of single keys share a request. Their results are the same, but etcd counts transactions.
	NoBatchReads bool

	// Concurrent puts and deletes of single keys without a condition share a request, and then also a revision. Default: false.
	BatchWrites bool

	// Concurrent conditional writes and small transactions on different keys share a request, and then also a revision. Default:
	// false.
	BatchTransactions bool

	// Concurrent updates of one key build on each other and share a commit. Watchers miss the values in between. Default: false.
	CombineUpdates bool

	// How stale a connected mirror may be. A higher age costs etcd fewer requests. Default: 5s.
	MaxMirrorAge time.Duration

	// 2 or 3 for the keys API, members, users and roles. With 0, it is v2 if that is served.
	Protocol int

	// The library that carries requests over v2. hyper takes less processor time. Default: reqwest.
	V2Transport string

	// The prefix below which the keys are stored over v3. Default: none.
	V3Root string

	// The URL path before every key over v2. Default: /v2/keys.
	KeysPrefix string

	// Over v3, a watcher reports a new key as set, and not as create. Default: false.
	NewKeysAsSet bool

	// A get of the keys API needs no quorum. A member answers from its own copy, which can be old.
	LocalReads bool

	// A get without a quorum skips a member that has been cut off from the majority for 3 s. Default: false.
	RefuseIsolated bool

	// A plain set is retried after it may have reached a member, so it can be applied twice, or over a newer value. Default:
	// false.
	ResendSets bool

	// The metrics of calls get a label with the name of their operation. Default: false.
	OperationLabel bool

	// The limit for Client.Close, and for the release in WithLock. Default: 5s.
	CloseTimeout time.Duration

	// Log receives the messages up to LogLevel, one at a time, on another goroutine. The library does not wait for it, and
	// discards messages while 1000 are waiting. It must not close the client.
	Log func(level LogLevel, message string) `json:"-"`

	// Default: LogWarn.
	LogLevel LogLevel

	// Hook runs around each call, for tracing.
	Hook Hook `json:"-"`

	// Dialer opens every connection, in place of the library's DNS and of any proxy. If request.TLS is set, the library runs TLS
	// over conn, unless didTLS says that conn is encrypted and its server verified. The client closes conn. The text of err
	// becomes part of the endpoint's ErrConnect.
	//
	// Dialer may block, and runs in up to 64 goroutines at once, 16 for one endpoint. ctx ends when the client no longer waits for
	// it, and has none of a call's values. Neither calls nor Close wait beyond that. Dialer must not use the client.
	Dialer func(ctx context.Context, request DialRequest) (conn net.Conn, didTLS bool, err error) `json:"-"`

	// Settings by name and as text, as a file has them. They are applied after the other fields.
	Settings Settings
}

// The fields whose type and meaning are those of their setting.
func (config *Config) regularSettings(list *settingList) {
	list.list("endpoints", config.Endpoints)
	list.flag("wait_for_ready", config.WaitForReady)
	list.text("proxy", config.Proxy)
	list.headers("headers", config.Headers)
	list.duration("request_timeout", config.RequestTimeout)
	list.duration("connect_timeout", config.ConnectTimeout)
	list.duration("header_timeout", config.HeaderTimeout)
	list.integer("max_response_bytes", config.MaxResponseBytes)
	list.text("password", config.Password)
	list.text("token", config.Token)
	list.text("ca_file", config.CAFile)
	list.bytes("ca_pem", config.CAPEM)
	list.flag("system_roots", config.SystemRoots)
	list.text("cert_file", config.CertFile)
	list.text("key_file", config.KeyFile)
	list.bytes("cert_pem", config.CertPEM)
	list.bytes("key_pem", config.KeyPEM)
	list.text("key_password", config.KeyPassword)
	list.text("server_name", config.ServerName)
	list.flag("insecure_skip_verify", config.InsecureSkipVerify)
	list.text("namespace", config.Namespace)
	list.text("receipts", config.Receipts)
	list.off("batch_reads", config.NoBatchReads)
	list.flag("batch_writes", config.BatchWrites)
	list.flag("batch_transactions", config.BatchTransactions)
	list.flag("combine_updates", config.CombineUpdates)
	list.duration("max_mirror_age", config.MaxMirrorAge)
	list.text("v2_transport", config.V2Transport)
	list.text("v3_root", config.V3Root)
	list.text("keys_prefix", config.KeysPrefix)
	list.flag("new_keys_as_set", config.NewKeysAsSet)
	list.off("quorum_reads", config.LocalReads)
	list.flag("refuse_isolated", config.RefuseIsolated)
	list.flag("resend_sets", config.ResendSets)
	list.flag("operation_label", config.OperationLabel)
}

func (config *Config) hideSecretFields() {
	hideHeaders(&config.Headers)
	hideSecret(&config.Password)
	hideSecret(&config.Token)
	hideSecret(&config.KeyPassword)
}

func (config *Config) dropPEMFields() {
	config.CAPEM = nil
	config.CertPEM = nil
	config.KeyPEM = nil
}

// Each setting, and whether its value is a secret.
var settingRows = []settingRow{
	{"endpoints", false},
	{"wait_for_ready", false},
	{"cluster_id", false},
	{"selection", false},
	{"proxy", false},
	{"headers", true},
	{"max_redirects", false},
	{"request_timeout", false},
	{"connect_timeout", false},
	{"header_timeout", false},
	{"max_response_bytes", false},
	{"username", false},
	{"password", true},
	{"token", true},
	{"ca_file", false},
	{"ca_pem", true},
	{"system_roots", false},
	{"cert_file", false},
	{"key_file", false},
	{"cert_pem", true},
	{"key_pem", true},
	{"key_password", true},
	{"server_name", false},
	{"insecure_skip_verify", false},
	{"namespace", false},
	{"receipts", false},
	{"batch_reads", false},
	{"batch_writes", false},
	{"batch_transactions", false},
	{"combine_updates", false},
	{"max_mirror_age", false},
	{"protocol", false},
	{"v2_transport", false},
	{"v3_root", false},
	{"keys_prefix", false},
	{"new_keys_as_set", false},
	{"quorum_reads", false},
	{"refuse_isolated", false},
	{"resend_sets", false},
	{"operation_label", false},
}
