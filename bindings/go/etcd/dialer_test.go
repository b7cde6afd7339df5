package etcd_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

type dialFunc = func(context.Context, etcd.DialRequest) (net.Conn, bool, error)

// A dialer that leads to this URL, whatever it is asked for.
func dialerTo(url string) dialFunc {
	return func(ctx context.Context, _ etcd.DialRequest) (net.Conn, bool, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", strings.TrimPrefix(url, "http://"))
		return conn, false, err
	}
}

func v2ClientBy(t *testing.T, dialer dialFunc) *etcd.Client {
	return clientWith(t, etcd.Config{Endpoints: []string{"http://etcd.invalid:2379"}, Protocol: 2, Dialer: dialer})
}

// Runs the test for each protocol, with the URL of a server that speaks it, and its name in ALPN.
func onBothProtocols(t *testing.T, test func(t *testing.T, config etcd.Config, url, alpn string)) {
	t.Run("v2", func(t *testing.T) {
		url, _ := recordingServer(t)
		test(t, etcd.Config{Protocol: 2}, url, "http/1.1")
	})
	t.Run("v3", func(t *testing.T) { test(t, v3Config(t), v3Config(t).Endpoints[0], "h2") })
}

func setAKey(t *testing.T, client *etcd.Client) error {
	_, err := client.Set(testContext(t), testKey(t), "1", nil)
	return err
}

type observedConn struct {
	net.Conn
	isClosed atomic.Bool
}

func (conn *observedConn) Close() error {
	conn.isClosed.Store(true)
	return conn.Conn.Close()
}

func TestADialerReplacesDNSAndTheProxy(t *testing.T) {
	onBothProtocols(t, func(t *testing.T, config etcd.Config, url, alpn string) {
		config.Proxy, _ = silentServer(t)
		for endpoint, want := range map[string]etcd.DialRequest{
			"http://etcd.invalid:1234": {Network: "tcp", Address: "etcd.invalid:1234", Protocol: alpn},
			"http://[::1]:1":           {Network: "tcp", Address: "[::1]:1", Protocol: alpn},
			"unix:///no/etcd.sock":     {Network: "unix", Address: "/no/etcd.sock", Protocol: alpn},
		} {
			requests := make(chan etcd.DialRequest, 100)
			config.Endpoints = []string{endpoint}
			config.Dialer = func(ctx context.Context, request etcd.DialRequest) (net.Conn, bool, error) {
				requests <- request
				return dialerTo(url)(ctx, request)
			}
			wantError(t, setAKey(t, clientWith(t, config)), nil)
			wantEqual(t, receive(t, requests), want)
		}
	})
}

// Ends TLS in front of the URL, for the clients that offer this protocol.
func tlsFront(t *testing.T, url, alpn string) (address string, certificate *x509.Certificate) {
	donor := httptest.NewTLSServer(nil)
	donor.Close() // Only its certificate is needed.
	listener := try(tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: donor.TLS.Certificates, NextProtos: []string{alpn}})).ok(t)
	t.Cleanup(func() { listener.Close() })
	forward := func(client *tls.Conn) {
		defer client.Close()
		if client.Handshake() != nil || client.ConnectionState().NegotiatedProtocol != alpn {
			return
		}
		if server, err := net.Dial("tcp", strings.TrimPrefix(url, "http://")); err == nil {
			defer server.Close()
			go io.Copy(client, server)
			io.Copy(server, client)
		}
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(client.(*tls.Conn))
		}
	}()
	return listener.Addr().String(), donor.Certificate()
}

func TestADialerMayDoTLS(t *testing.T) {
	onBothProtocols(t, func(t *testing.T, config etcd.Config, url, alpn string) {
		address, certificate := tlsFront(t, url, alpn)
		roots := x509.NewCertPool()
		roots.AddCert(certificate)
		config.Endpoints = []string{"https://etcd.invalid:2379"}
		config.Dialer = func(ctx context.Context, request etcd.DialRequest) (net.Conn, bool, error) {
			dialer := tls.Dialer{Config: &tls.Config{RootCAs: roots, NextProtos: []string{request.Protocol}}}
			conn, err := dialer.DialContext(ctx, "tcp", address)
			return conn, request.TLS, err
		}
		wantError(t, setAKey(t, clientWith(t, config)), nil)
	})
}

func TestTheLibraryDoesTLSIfTheDialerDoesNot(t *testing.T) {
	onBothProtocols(t, func(t *testing.T, config etcd.Config, url, alpn string) {
		address, certificate := tlsFront(t, url, alpn)
		config.Endpoints, config.Dialer = []string{"https://etcd.invalid:2379"}, dialerTo(address)
		config.CAPEM = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})
		wantError(t, try(0, setAKey(t, clientWith(t, config))).fails(t, etcd.ErrCluster).Endpoints[0], etcd.ErrTLS)
		config.ServerName = "127.0.0.1"
		wantError(t, setAKey(t, clientWith(t, config)), nil)
	})
}

func TestTheErrorOfADialerIsThatOfTheEndpoint(t *testing.T) {
	for want, err := range map[string]error{
		"the dialer failed: no tunnel":      errors.New("no\ntunnel"),
		"the dialer failed: long long":      errors.New(strings.Repeat("long ", 1000)),
		"neither a connection nor an error": nil,
	} {
		client := v2ClientBy(t, func(context.Context, etcd.DialRequest) (net.Conn, bool, error) { return nil, false, err })
		failure := try(0, setAKey(t, client)).fails(t, etcd.ErrCluster).Endpoints[0]
		wantError(t, failure, etcd.ErrConnect)
		wantEqual(t, strings.Contains(failure.Error(), want), true)
	}
}

func TestEachEndpointHasItsOwnErrorOfTheDialer(t *testing.T) {
	// They differ only where the library has cut their texts off.
	long := strings.Repeat("long ", 1000)
	own := map[string]error{"a.invalid:1": errors.New(long + "a"), "b.invalid:1": errors.New(long + "b")}
	for _, protocol := range []int{2, 3} {
		config := etcd.Config{Endpoints: []string{"http://a.invalid:1", "http://b.invalid:1"}, Protocol: protocol}
		config.Dialer = func(_ context.Context, request etcd.DialRequest) (net.Conn, bool, error) {
			return nil, false, own[request.Address]
		}
		attempts := try(0, setAKey(t, clientWith(t, config))).fails(t, etcd.ErrCluster).Endpoints
		wantEqual(t, len(attempts), 2)
		for _, attempt := range attempts {
			wantError(t, attempt, own[strings.TrimPrefix(attempt.Endpoint, "http://")])
		}
	}
}

func TestCloseEndsADialAndALateConnectionIsClosed(t *testing.T) {
	contexts, release := make(chan context.Context, 100), make(chan struct{})
	near, _ := net.Pipe()
	conn := &observedConn{Conn: near}
	client := v2ClientBy(t, func(ctx context.Context, _ etcd.DialRequest) (net.Conn, bool, error) {
		contexts <- ctx
		<-release
		return conn, false, nil
	})
	result := inBackground(func() error { return setAKey(t, client) })
	ctx := receive(t, contexts)
	wantError(t, client.Close(), nil)
	wantError(t, receive(t, result), etcd.ErrClosed)
	receive(t, ctx.Done())
	close(release)
	eventually(t, "the connection is closed", conn.isClosed.Load)
}

func TestAConnectionIsClosedWhileAWriteToItHangs(t *testing.T) {
	near, far := net.Pipe()
	conn := &observedConn{Conn: near}
	client := v2ClientBy(t, func(context.Context, etcd.DialRequest) (net.Conn, bool, error) { return conn, false, nil })
	result := inBackground(func() error { return setAKey(t, client) })
	wantEqual(t, try(http.ReadRequest(bufio.NewReader(far))).ok(t).Method, http.MethodGet) // the read before a write
	try(fmt.Fprintf(far, "HTTP/1.1 200 OK\r\nX-Etcd-Index: 1\r\nContent-Length: %d\r\n\r\n%s", len(getResponse), getResponse)).ok(t)
	try(far.Read(make([]byte, 1))).ok(t)
	wantError(t, client.Close(), nil)
	wantEqual(t, try(0, receive(t, result)).fails(t, etcd.ErrClosed).Outcome, etcd.MaybeApplied)
	if runtime.GOOS == "windows" {
		far.Close() // An empty write shows nothing there.
	}
	eventually(t, "the connection is closed", conn.isClosed.Load)
}

func TestV3AWatchThroughADialerOutlastsItsConnections(t *testing.T) {
	var conns sync.Map
	config, ctx := v3Config(t), testContext(t)
	writer, dial := clientWith(t, config), dialerTo(config.Endpoints[0])
	config.Dialer = func(ctx context.Context, request etcd.DialRequest) (net.Conn, bool, error) {
		conn, _, err := dial(ctx, request)
		if err == nil {
			conns.Store(conn, nil)
		}
		return conn, false, err
	}
	changes := clientWith(t, config).KV().Watch(ctx, "a", etcd.WithRev(putKeys(t, writer, "a")))
	wantEqual(t, len(receive(t, changes).Events), 1)
	conns.Range(func(conn, _ any) bool {
		conn.(net.Conn).Close()
		return true
	})
	large := strings.Repeat("0123456789", 100_000)
	try(writer.KV().Put(ctx, "a", large)).ok(t)
	wantEqual(t, string(receive(t, changes).Events[0].Kv.Value) == large, true)
}

func TestAClosedClientReleasesItsDialer(t *testing.T) {
	var isCollected atomic.Bool
	url, _ := recordingServer(t)
	captured := &struct{ dial dialFunc }{dialerTo(url)}
	runtime.SetFinalizer(captured, func(any) { isCollected.Store(true) })
	client := v2ClientBy(t, func(ctx context.Context, request etcd.DialRequest) (net.Conn, bool, error) {
		return captured.dial(ctx, request)
	})
	wantError(t, setAKey(t, client), nil)
	wantError(t, client.Close(), nil)
	eventually(t, "the dialer is collected", func() bool {
		runtime.GC()
		return isCollected.Load()
	})
}

func TestAConfigWithADialerCanBePrinted(t *testing.T) {
	config := etcd.Config{HeaderTimeout: time.Second, Dialer: dialerTo("")}
	wantEqual(t, fmt.Sprint(config), "{HeaderTimeout:1s Dialer:***}")
	wantEqual(t, strings.Contains(string(try(json.Marshal(config)).ok(t)), "Dialer"), false)
}
