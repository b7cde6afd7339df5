package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
)

// DialRequest describes the connection that Config.Dialer is to open.
type DialRequest struct {
	Network, Address string // as for net.Dial: "tcp" and "host:port", or "unix" and a path
	TLS              bool   // the endpoint is https or unixs
	Protocol         string // "h2" or "http/1.1"; a dialer that does TLS offers only this by ALPN
}

func newDialRequest(host string, port int, tls bool, protocol string) DialRequest {
	if port < 0 {
		return DialRequest{"unix", host, tls, protocol}
	}
	return DialRequest{"tcp", net.JoinHostPort(host, strconv.Itoa(port)), tls, protocol}
}

type dialer func(context.Context, DialRequest) (net.Conn, bool, error)

// What the library's calls of a client's dialer need.
type dialing struct {
	dial   dialer
	errors *dialErrors
}

// Returns a socket for the library, which leads to the dialer's connection.
func (dial dialer) socket(wanted *C.etcd_context, request DialRequest) (socket int64, didTLS bool, err error) {
	conn, didTLS, err := dial.while(wanted, request)
	if err != nil {
		return 0, false, err
	}
	if conn == nil {
		return 0, false, errors.New("Config.Dialer returned neither a connection nor an error")
	}
	library, socket, err := socketPair()
	if err != nil {
		go conn.Close()
		return 0, false, fmt.Errorf("cannot make a socket pair for its connection: %w", err)
	}
	relay{library: library, server: conn}.start()
	return socket, didTLS, nil
}

// Runs the dialer with a context.Context that ends with the library's context.
func (dial dialer) while(wanted *C.etcd_context, request DialRequest) (conn net.Conn, didTLS bool, err error) {
	waiting := C.etcd_context_new(wanted)
	if waiting == nil {
		return nil, false, statusError(ErrNoMemory)
	}
	defer C.etcd_context_free(waiting)
	ctx, cancel := context.WithCancel(context.Background())
	returned := make(chan struct{})
	// In another goroutine, because a panic must not unwind through the library.
	go func() {
		defer close(returned)
		defer C.etcd_context_cancel(waiting)
		conn, didTLS, err = dial(ctx, request)
	}()
	C.etcd_context_wait(waiting, -1)
	cancel()
	// The library's limit on its threads then also limits the dialers that ignore their context.
	<-returned
	return conn, didTLS, err
}
