package switching

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"go.etcd.io/etcd/client/v2"
)

// Returns the settings for both ends. The server's certificate is for 127.0.0.1, and it demands one from the client.
func certificates() (server, trusting *tls.Config) {
	source := httptest.NewTLSServer(nil)
	defer source.Close()
	roots := x509.NewCertPool()
	roots.AddCert(source.Certificate())
	return &tls.Config{Certificates: source.TLS.Certificates, ClientAuth: tls.RequireAnyClientCert, NextProtos: []string{"http/1.1", "h2"}},
		&tls.Config{Certificates: source.TLS.Certificates, RootCAs: roots}
}

func TestTransports(t *testing.T) {
	serverTLS, trusting := certificates()
	named := trusting.Clone()
	named.ServerName = "127.0.0.1"
	plain, nowhere := startMember(t).clients.address, freeAddress()
	secure := listen(t, func(conn net.Conn) { forward(tls.Server(conn, serverTLS), plain) })
	dial := func(string, string) (net.Conn, error) { return net.Dial("tcp", plain) }
	dialContext := func(context.Context, string, string) (net.Conn, error) { return dial("", "") }
	dialTLS := func(string, string) (net.Conn, error) { return tls.Dial("tcp", secure, trusting) }
	dialTLSContext := func(context.Context, string, string) (net.Conn, error) { return dialTLS("", "") }
	through := func(scheme, password string, proxy func(net.Conn)) *http.Transport {
		address := &url.URL{Scheme: scheme, User: url.UserPassword("ann", password), Host: listen(t, proxy)}
		return &http.Transport{Proxy: http.ProxyURL(address), ProxyConnectHeader: http.Header{"Team": {"blue"}}, TLSClientConfig: named}
	}
	proxy := httpProxy(nowhere, secure)

	try := func(name, endpoint string, transport client.CancelableTransport, works bool) {
		t.Run(name, func(t *testing.T) {
			keys := client.NewKeysAPI(newClient(t, client.Config{Endpoints: []string{endpoint}, Transport: transport}))
			response, err := keys.Get(within(t, patience), "/a", nil)
			if show(response, err) != either(works, "refused 100", "cluster error") || strings.Contains(err.Error(), "secret") {
				t.Error("got", err)
			}
		})
	}
	try("zero", "http://"+plain, &http.Transport{}, true)
	try("Dial", "http://"+nowhere, &http.Transport{Dial: dial}, true)
	try("DialContext", "http://"+nowhere, &http.Transport{DialContext: dialContext}, true)
	try("DialTLS", "https://"+nowhere, &http.Transport{DialTLS: dialTLS}, true)
	try("DialTLSContext", "https://"+nowhere, &http.Transport{DialTLSContext: dialTLSContext}, true)
	try("TLS", "https://"+secure, &http.Transport{TLSClientConfig: trusting}, true)
	try("an unknown authority", "https://"+secure, &http.Transport{TLSClientConfig: &tls.Config{Certificates: trusting.Certificates}}, false)
	try("an HTTP proxy", "https://"+nowhere, through("http", "secret", proxy), true)
	try("an HTTPS proxy", "https://"+nowhere, through("https", "secret", func(conn net.Conn) { proxy(tls.Server(conn, serverTLS)) }), true)
	try("a proxy that refuses", "https://"+nowhere, through("http", "old-secret", proxy), false)
	if ours { // the original asks the proxy to forward each request
		try("CONNECT without TLS", "http://"+nowhere, through("http", "secret", httpProxy(nowhere, plain)), true)
	}
	try("SOCKS", "https://"+nowhere, through("socks5", "secret", socksProxy(nowhere, secure)), true)
	try("SOCKS with a name", "http://etcd.invalid:2379", through("socks5", "secret", socksProxy("etcd.invalid:2379", plain)), true)
	try("SOCKS that refuses", "http://"+nowhere, through("socks5", "old-secret", socksProxy(nowhere, plain)), false)

	usual := client.DefaultTransport.(*http.Transport)
	defer func() { client.DefaultTransport, usual.TLSClientConfig = usual, nil }()
	usual.TLSClientConfig = trusting
	try("a changed default", "https://"+secure, nil, true)
	client.DefaultTransport = &http.Transport{Dial: dial}
	try("a replaced default", "http://"+nowhere, nil, true)
}

func TestATransportOfAnotherType(t *testing.T) {
	type wrapper struct{ *http.Transport }
	_, err := client.New(client.Config{Endpoints: []string{"http://" + freeAddress()}, Transport: wrapper{&http.Transport{}}})
	equal(t, strings.Contains(fmt.Sprint(err), "switching.wrapper in Config.Transport"), ours)
}
