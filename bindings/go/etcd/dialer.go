package etcd

// #include <etcd_client.h>
//
// int64_t goDial(uintptr_t handle, etcd_context *context, char *host, int32_t port, bool tls, char *protocol, bool *did_tls,
//                char *message, size_t message_size);
// void goDeleteHandle(uintptr_t handle);
//
// static int64_t call_dialer(void *user_data, const etcd_context *context, const char *host, int32_t port, bool tls,
//                            const char *protocol, bool *did_tls, char *message, size_t message_size)
// {
//     return goDial((uintptr_t)user_data, (etcd_context *)context, (char *)host, port, tls, (char *)protocol, did_tls, message,
//                   message_size);
// }
//
// static void drop_dialer(void *user_data) { goDeleteHandle((uintptr_t)user_data); }
//
// static etcd_status set_dialer(etcd_config *config, uintptr_t handle)
// {
//     return etcd_config_set_dialer(config, call_dialer, (void *)handle, drop_dialer);
// }
import "C"

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime/cgo"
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

func setDialer(config *C.etcd_config, dial dialer) C.etcd_status {
	return C.set_dialer(config, C.uintptr_t(cgo.NewHandle(dial)))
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
