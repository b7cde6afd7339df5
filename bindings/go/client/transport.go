package client

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"reflect"
	"time"

	"example.org/etcd/etcd"
)

// CancelableTransport is the type of Config.Transport. New accepts only an *http.Transport.
type CancelableTransport interface {
	http.RoundTripper
	CancelRequest(req *http.Request)
}

const defaultHandshakeTimeout = 10 * time.Second

// DefaultTransport stands for the library's own connector, as long as its dialer, proxy and TLS settings are unchanged.
// It is also a working *http.Transport.
var DefaultTransport CancelableTransport = &http.Transport{
	DialContext: defaultDial, Proxy: http.ProxyFromEnvironment, TLSHandshakeTimeout: defaultHandshakeTimeout,
}

// Unlike a method of a net.Dialer, a named function can be recognized again.
func defaultDial(ctx context.Context, network, address string) (net.Conn, error) {
	const patience = 30 * time.Second
	dialer := net.Dialer{Timeout: patience, KeepAlive: patience}
	return dialer.DialContext(ctx, network, address)
}

func useTransport(settings *etcd.Config, given CancelableTransport) error {
	given = orDefault(given)
	transport, _ := given.(*http.Transport)
	if transport == nil {
		return fmt.Errorf("client: cannot use the %T in Config.Transport, because this package sends its requests itself and never "+
			"calls RoundTrip; give an *http.Transport that is not nil, with your dialer, proxy and TLS settings", given)
	}
	if limit := transport.ResponseHeaderTimeout; limit > 0 && (settings.HeaderTimeout == 0 || limit < settings.HeaderTimeout) {
		settings.HeaderTimeout = limit
	}
	if transport = transport.Clone(); !connectsAsDefault(transport) {
		settings.Dialer = connector{transport}.connect
	}
	return nil
}

func orDefault(given CancelableTransport) CancelableTransport {
	if given == nil {
		return DefaultTransport
	}
	return given
}

func connectsAsDefault(t *http.Transport) bool {
	return isSameFunction(t.DialContext, defaultDial) && t.DialTLSContext == nil && t.DialTLS == nil &&
		isSameFunction(t.Proxy, http.ProxyFromEnvironment) && t.ProxyConnectHeader == nil && t.GetProxyConnectHeader == nil &&
		t.TLSClientConfig == nil && t.TLSHandshakeTimeout == defaultHandshakeTimeout
}

func isSameFunction(a, b any) bool {
	return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer()
}
