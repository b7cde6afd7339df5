package client

import (
	"crypto/tls"
	"net"
	"net/http"
	"testing"

	"example.org/etcd/etcd"
)

func TestOnlyAnUnchangedDefaultUsesTheLibrarysConnector(t *testing.T) {
	usesDialer := func(transport CancelableTransport) bool {
		var settings etcd.Config
		check(t, useTransport(&settings, transport))
		return settings.Dialer != nil
	}
	if usesDialer(nil) || usesDialer(DefaultTransport) {
		t.Error("the default goes through a dialer")
	}
	for name, change := range map[string]func(*http.Transport){
		"dialer": func(changed *http.Transport) { changed.DialContext = new(net.Dialer).DialContext },
		"proxy":  func(changed *http.Transport) { changed.Proxy = nil },
		"TLS":    func(changed *http.Transport) { changed.TLSClientConfig = &tls.Config{} },
	} {
		transport := DefaultTransport.(*http.Transport).Clone()
		if change(transport); !usesDialer(transport) {
			t.Errorf("a change of the %s is ignored", name)
		}
	}
}
