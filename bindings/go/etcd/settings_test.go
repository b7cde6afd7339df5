package etcd_test

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

// The user name and password that the client's next call sends to a recordingServer.
func loginOf(t *testing.T, client *etcd.Client, requests <-chan *http.Request) string {
	t.Helper()
	try(client.Get(testContext(t), "/a", nil)).ok(t)
	user, password, _ := receive(t, requests).BasicAuth()
	return user + ":" + password
}

func clientFromEnv(t *testing.T, config etcd.Config) *etcd.Client {
	t.Helper()
	client := try(etcd.FromEnv(config)).ok(t)
	t.Cleanup(func() { client.Close() })
	return client
}

func TestSetCredentialsChangesTheLogin(t *testing.T) {
	url, requests := recordingServer(t)
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2, Username: "ann", Password: "old"})
	wantError(t, client.SetCredentials("a:b", "new"), etcd.ErrInvalidArgument)
	wantEqual(t, loginOf(t, client, requests), "ann:old")
	wantError(t, client.SetCredentials("bob", "new"), nil)
	wantEqual(t, loginOf(t, client, requests), "bob:new")
}

func TestATokenIsOneWord(t *testing.T) {
	try(etcd.New(etcd.Config{Token: "Bearer a.b.c"})).fails(t, etcd.ErrInvalidArgument)
}

func TestAMissingOrCutValueIsRefused(t *testing.T) {
	https := []string{"https://127.0.0.1:1"}
	clientWith(t, etcd.Config{Endpoints: https, CAFile: ""})
	for _, config := range []etcd.Config{
		{Endpoints: https, Settings: etcd.Settings{"ca_file": ""}},
		{Endpoints: https, Password: "secret"},
		{Endpoints: []string{"http://a:1 # rack 1", "http://b:1"}},
	} {
		try(etcd.New(config)).fails(t, etcd.ErrInvalidArgument)
	}
}

func TestFromEnvTakesWhatTheConfigLeavesEmpty(t *testing.T) {
	url, requests := recordingServer(t)
	t.Setenv("ETCDCTL_ENDPOINTS", `"`+strings.TrimPrefix(url, "http://")+`" # as in an env file`)
	t.Setenv("ETCDCTL_USER", "ann")
	t.Setenv("ETCDCTL_PASSWORD", "variable")
	for want, config := range map[string]etcd.Config{
		"ann:variable": {},
		"bob:variable": {Username: "bob"},
		"ann:given":    {Password: "given"},
		"bob:given":    {Username: "bob", Password: "given"},
	} {
		config.Protocol = 2
		wantEqual(t, loginOf(t, clientFromEnv(t, config), requests), want)
	}
	endpoints := v3Config(t).Endpoints[:1]
	wantEqual(t, try(clientFromEnv(t, etcd.Config{Endpoints: endpoints}).Endpoints()).ok(t), endpoints)
}

func TestAnEndpointWithoutASchemeIsEncryptedExceptInFromEnv(t *testing.T) {
	url, _ := silentServer(t)
	address := strings.TrimPrefix(url, "http://")
	config := etcd.Config{Endpoints: []string{address}}
	wantEqual(t, try(clientWith(t, config).Endpoints()).ok(t), []string{"https://" + address})
	wantEqual(t, try(clientFromEnv(t, config).Endpoints()).ok(t), []string{url})
	t.Setenv("ETCDCTL_INSECURE_TRANSPORT", "false")
	wantEqual(t, try(clientFromEnv(t, config).Endpoints()).ok(t), []string{"https://" + address})
}

func TestFromEnvNamesABadVariableUnlessTheConfigReplacesIt(t *testing.T) {
	given := tempPath(t, "given.pem")
	for name, config := range map[string]etcd.Config{
		"ETCD_ENDPOINTS":                   {Endpoints: v3Config(t).Endpoints},
		"ETCDCTL_DIAL_TIMEOUT":             {ConnectTimeout: time.Second},
		"ETCDCTL_INSECURE_SKIP_TLS_VERIFY": {InsecureSkipVerify: true},
		"ETCDCTL_CACERT":                   {CAFile: given},
		"ETCDCTL_CERT":                     {CertFile: given},
		"ETCDCTL_KEY":                      {CertFile: given},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, ",")
			_, err := etcd.FromEnv(etcd.Config{})
			wantEqual(t, err != nil && strings.HasPrefix(err.Error(), name+": "), true)
			if config.CAFile == "" && config.CertFile == "" {
				clientFromEnv(t, config)
			} else {
				wantEqual(t, strings.Contains(try(etcd.FromEnv(config)).fails(t, etcd.ErrTLS).Message, "given.pem"), true)
			}
		})
	}
}

func TestV3WaitForReadyOutlastsAnOutage(t *testing.T) {
	var dropsLeft atomic.Int32
	dropsLeft.Store(1000)
	config, ctx := v3Config(t), testContext(t)
	config.Endpoints = []string{relay(t, 0, func() bool { return dropsLeft.Add(-1) < 0 })}
	try(clientWith(t, config).KV().Get(ctx, "a")).fails(t, etcd.ErrCluster)
	dropsLeft.Store(1000 - dropsLeft.Load()) // as many as have made that call fail
	config.WaitForReady = true
	try(clientWith(t, config).KV().Get(ctx, "a")).ok(t)
}

func TestV3SelectNearestLeavesASlowEndpoint(t *testing.T) {
	var isNearOpen atomic.Bool
	var answered string
	near, far := relay(t, 0, isNearOpen.Load), relay(t, 30*time.Millisecond, func() bool { return true })
	config := v3Config(t)
	config.Endpoints, config.SelectNearest = []string{near, far}, true
	config.Hook = func(_ context.Context, call *etcd.Call) func() { return func() { answered = call.Endpoint } }
	client := clientWith(t, config)
	countKeys(t, client)
	wantEqual(t, answered, far)
	isNearOpen.Store(true)
	eventually(t, "the near endpoint answers", func() bool { return countKeys(t, client) == 0 && answered == near })

	config.SelectLeader = true
	try(etcd.New(config)).fails(t, etcd.ErrInvalidArgument)
}

func TestV3SelectBalancedExcludesTheOtherSelections(t *testing.T) {
	config := v3Config(t)
	wantPart(t, clientWith(t, config).DescribeSettings(), "selection = random\n")
	config.SelectBalanced = true
	client := clientWith(t, config)
	countKeys(t, client)
	wantPart(t, client.DescribeSettings(), "selection = balanced\n")

	for fields, config := range map[string]etcd.Config{
		"SelectLeader and SelectNearest":   {SelectLeader: true, SelectNearest: true},
		"SelectLeader and SelectBalanced":  {SelectLeader: true, SelectBalanced: true},
		"SelectNearest and SelectBalanced": {SelectNearest: true, SelectBalanced: true},
	} {
		refusal := try(etcd.New(config)).fails(t, etcd.ErrInvalidArgument)
		wantEqual(t, refusal.Message, "selection mode: "+fields+" exclude each other; set one of them")
	}
}

func TestV3TheMetricsNameTheOperationOnRequest(t *testing.T) {
	for _, on := range []bool{false, true} {
		config := v3Config(t)
		config.OperationLabel = on
		client := clientWith(t, config)
		countKeys(t, client)
		wantEqual(t, strings.Contains(try(client.Metrics("")).ok(t), `operation="kv_get"`), on)
	}
}
