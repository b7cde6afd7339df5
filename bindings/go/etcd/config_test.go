package etcd_test

import (
	"context"
	"fmt"
	"math"
	"net/http"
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

func TestEachKindOfFieldBecomesItsSetting(t *testing.T) {
	for line, config := range map[string]etcd.Config{
		"endpoints = http://a:1,http://b:2": {Endpoints: []string{"http://a:1", "http://b:2"}},
		"wait_for_ready = true":             {WaitForReady: true},
		"quorum_reads = false":              {LocalReads: true},
		"v3_root = /team":                   {V3Root: "/team"},
		"header_timeout = 2ms":              {HeaderTimeout: 1001 * time.Microsecond},
		"max_response_bytes = 1000":         {MaxResponseBytes: 1000},
		"protocol = v3":                     {Protocol: 3},
		"cluster_id = ff":                   {ClusterID: 255},
		"max_redirects = 3":                 {MaxRedirects: 3},
		"max_redirects = 0":                 {MaxRedirects: -1},
		"max_redirects = 2147483647":        {MaxRedirects: math.MaxInt},
		"selection = random":                {},
		"selection = leader":                {SelectLeader: true},
		"selection = nearest":               {SelectNearest: true},
		"selection = balanced":              {SelectBalanced: true},
	} {
		wantPart(t, clientWith(t, config).DescribeSettings(), line+"\n")
	}
}

func TestAFieldThatIsWrongIsRefusedWithItsName(t *testing.T) {
	for name, config := range map[string]etcd.Config{
		"connect_timeout":                  {ConnectTimeout: -time.Second},
		"max_response_bytes":               {MaxResponseBytes: -1},
		"ca_pem":                           {CAPEM: []byte{}},
		"SelectLeader and SelectNearest":   {SelectLeader: true, SelectNearest: true},
		"SelectNearest and SelectBalanced": {SelectNearest: true, SelectBalanced: true},
	} {
		wantPart(t, try(etcd.New(config)).fails(t, etcd.ErrInvalidArgument).Message, name)
	}
}

func TestAnEmptyCertificateIsUnset(t *testing.T) {
	clientWith(t, etcd.Config{Endpoints: []string{"127.0.0.1:1"}, CertPEM: []byte{}, KeyPEM: []byte{}})
}

func TestRequestsHaveTheHeadersAndTheExactUser(t *testing.T) {
	url, requests := recordingServer(t)
	config := etcd.Config{Endpoints: []string{url}, Protocol: 2, Username: ` "bob"`, Password: "p "}
	config.Headers = map[string]string{"X-Tenant": "a, b: c"}
	client := clientWith(t, config)
	wantEqual(t, loginOf(t, client, requests), ` "bob":p `)
	try(client.Get(testContext(t), "/a", nil)).ok(t)
	wantEqual(t, receive(t, requests).Header.Get("X-Tenant"), "a, b: c")

	wantError(t, client.SetToken("Bearer a.b.c"), etcd.ErrInvalidArgument)
	wantError(t, client.SetToken(""), nil)
	wantEqual(t, loginOf(t, client, requests), ":")
}

func TestSetCredentialsChangesTheLogin(t *testing.T) {
	url, requests := recordingServer(t)
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2, Username: "ann", Password: "old"})
	wantError(t, client.SetCredentials("a:b", "new"), etcd.ErrInvalidArgument)
	wantEqual(t, loginOf(t, client, requests), "ann:old")
	wantError(t, client.SetCredentials("bob", "new"), nil)
	wantEqual(t, loginOf(t, client, requests), "bob:new")
}

func TestSetHeaderReplacesAndRemovesAHeader(t *testing.T) {
	url, requests := recordingServer(t)
	headers := map[string]string{"Authorization": "Bearer old", "Host": "etcd.test", "X-Tenant": "a"}
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2, Headers: headers})
	wantError(t, client.SetHeader("authorization", "Bearer new"), nil)
	wantError(t, client.SetHeader("x-tenant", ""), nil)
	wantError(t, client.SetHeader("upgrade", "a"), etcd.ErrInvalidArgument)
	try(client.Get(testContext(t), "/a", nil)).ok(t)
	request := receive(t, requests)
	got := []string{request.Header.Get("Authorization"), request.Host, request.Header.Get("X-Tenant")}
	wantEqual(t, got, []string{"Bearer new", "etcd.test", ""})
}

func TestTheRequestTimeoutLimitsOnlyACallWithoutADeadline(t *testing.T) {
	url, _ := silentServer(t)
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Settings: etcd.Settings{"request_timeout": "20ms"}})
	try(client.KV().Get(context.Background(), "a")).fails(t, context.DeadlineExceeded)
	try(client.Get(context.Background(), "/a", nil)).fails(t, context.DeadlineExceeded)

	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
	defer cancel()
	try(client.KV().Get(ctx, "a")).fails(t, context.DeadlineExceeded)
	wantEqual(t, time.Since(began) > 150*time.Millisecond, true)
}

func TestV3TheRequestTimeoutDoesNotEndTheWaitForALock(t *testing.T) {
	config := v3Config(t)
	held := try(clientWith(t, config).Lock(testContext(t), "job", nil)).ok(t)
	config.RequestTimeout = time.Second
	waiter := clientWith(t, config)
	ended := inBackground(func() error { return try(waiter.Lock(context.Background(), "job", nil)).err })
	time.Sleep(config.RequestTimeout * 3 / 2)
	wantError(t, held.Unlock(testContext(t)), nil)
	wantError(t, receive(t, ended), nil)
}

func TestALogLevelIsPrintedByName(t *testing.T) {
	wantEqual(t, fmt.Sprint(etcd.LogError, etcd.LogWarn, etcd.LogInfo, etcd.LogDebug, etcd.LogLevel(9)), "ERROR WARN INFO DEBUG LogLevel(9)")
}
