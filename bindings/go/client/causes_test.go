package client

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"syscall"
	"testing"

	"example.org/etcd/etcd"
	"example.org/etcd/etcdtest"
)

func TestARefusalWithoutACodeKeepsAdviceAndOutcome(t *testing.T) {
	for _, outcome := range []etcd.Outcome{etcd.NotApplied, etcd.MaybeApplied, etcd.Applied} {
		full := &etcd.Error{Status: etcd.ErrAPI, APIMessage: "space exceeded", Message: "space exceeded at a; compact", Outcome: outcome}
		err := new(cluster).translate(testContext(t), full)
		var cause *etcd.Error
		if err.(Error).Message != full.APIMessage || !strings.Contains(err.Error(), "compact") ||
			!errors.As(err, &cause) || cause.Outcome != outcome {
			t.Errorf("got %v with the cause %#v", err, cause)
		}
	}
}

func TestAMissingRightKeepsItsAdvice(t *testing.T) {
	ctx, config := testContext(t), Config{Endpoints: []string{etcdtest.Start(t).Endpoint()}}
	admin := clientWith(t, config)
	check(t, NewAuthUserAPI(admin).AddUser(ctx, "root", "secret"))
	check(t, NewAuthUserAPI(admin).AddUser(ctx, "ann", "secret"))
	check(t, NewAuthAPI(admin).Enable(ctx))
	config.Username, config.Password = "ann", "secret"
	c := clientWith(t, config)
	_, err := NewKeysAPI(c).Set(ctx, "/ha/key", "value", nil)
	_, advice := c.cluster().native.Set(ctx, "/ha/key", "value", nil)
	if refusal, _ := err.(Error); refusal.Code != ErrorCodeUnauthorized || !strings.Contains(err.Error(), advice.Error()) {
		t.Errorf("got %v, want it to say %v", err, advice)
	}
}

// Returns the port of an outgoing connection, where nothing listens, and which no other test can take.
func closedEndpoint(t *testing.T) string {
	// Unless the port is bound, the system can give it to the client too, which then connects to itself.
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}
	conn, err := dialer.Dial("tcp", strings.TrimPrefix(serveValue(t, ""), "http://"))
	check(t, err)
	t.Cleanup(func() { conn.Close() })
	return "http://" + conn.LocalAddr().String()
}

func TestErrorsOfTheNetworkKeepTheirTypes(t *testing.T) {
	for _, transport := range []CancelableTransport{nil, &http.Transport{}} {
		for _, protocol := range []int{0, 3} {
			adjust := func(settings *etcd.Config) { settings.Protocol = protocol }
			keys := NewKeysAPI(clientWith(t, Config{Endpoints: []string{closedEndpoint(t)}, Transport: transport, Adjust: adjust}))
			_, ofGet := keys.Get(testContext(t), "/key", nil)
			_, ofCreate := keys.Create(testContext(t), "/key", "value")
			for _, err := range []error{ofGet.(*ClusterError).Errors[0], ofCreate} {
				isOfNetwork := errors.As(err.(*etcd.Error), new(net.Error))
				if !isOfNetwork || !errors.Is(err, syscall.ECONNREFUSED) || !strings.Contains(err.Error(), "connection refused") ||
					transport != nil && !errors.As(err, new(*net.OpError)) {
					t.Errorf("got %#v", err)
				}
			}
		}
	}
}

func TestTheErrorOfADialerIsKept(t *testing.T) {
	for _, own := range []error{errors.New("no tunnel"), errors.New("two\nlines"), errors.New(strings.Repeat("long ", 1000))} {
		transport := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return nil, own }}
		c := clientWith(t, Config{Endpoints: []string{closedEndpoint(t)}, Transport: transport})
		if _, err := c.GetVersion(testContext(t)); !errors.Is(err, own) {
			t.Error("got", err)
		}
	}
}

func TestADialersTimeoutIsNotTheEndOfTheContext(t *testing.T) {
	transport := &http.Transport{Dial: func(string, string) (net.Conn, error) { return nil, context.DeadlineExceeded }}
	_, err := clientWith(t, Config{Endpoints: []string{closedEndpoint(t)}, Transport: transport}).GetVersion(testContext(t))
	if err == nil || errors.Is(err, context.DeadlineExceeded) {
		t.Error("got", err)
	}
}

func TestAProxyWithoutGRPCIsNamed(t *testing.T) {
	target, err := url.Parse(etcdtest.Start(t).Endpoint())
	check(t, err)
	proxy := httptest.NewServer(httputil.NewSingleHostReverseProxy(target))
	defer proxy.Close()
	_, err = keysAt(t, proxy.URL, 0).Set(testContext(t), "/key", "value", nil)
	if err != ErrInvalidJSON || !strings.Contains(err.Error(), "gRPC") {
		t.Error("got", err)
	}
}

func TestOnlyAFailureOfTheNetworkIsANetError(t *testing.T) {
	unreachable, leaderless := &etcd.Error{Status: etcd.ErrDNS}, &etcd.Error{Status: etcd.ErrNoLeader}
	for err, want := range map[*etcd.Error]bool{
		{Status: etcd.ErrTimeout}:                                                    true,
		{Status: etcd.ErrInvalidArgument}:                                            false,
		{Status: etcd.ErrCanceled}:                                                   false,
		{Status: etcd.ErrAPI, Endpoints: []*etcd.Error{unreachable}}:                 false,
		{Status: etcd.ErrCluster, Endpoints: []*etcd.Error{leaderless}}:              false,
		{Status: etcd.ErrCluster, Endpoints: []*etcd.Error{leaderless, unreachable}}: true,
	} {
		var found net.Error
		if errors.As(err, &found) != want || want && found.Timeout() != err.Timeout() {
			t.Errorf("%s: got %T", err.Status.Name(), found)
		}
	}
}
