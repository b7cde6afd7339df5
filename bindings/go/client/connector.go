package client

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"

	"example.org/etcd/etcd"
)

// A connector makes the library's connections in the way that a transport would make its own.
type connector struct{ transport *http.Transport }

func (c connector) connect(ctx context.Context, request etcd.DialRequest) (conn net.Conn, didTLS bool, err error) {
	proxy, err := c.proxyFor(ctx, request)
	if err != nil {
		return nil, false, fmt.Errorf("Transport.Proxy has failed: %w", err)
	}
	if proxy == nil {
		conn, err = c.connectDirectly(ctx, request)
	} else if conn, err = c.tunnel(ctx, proxy, request.Address); err == nil && request.TLS {
		conn, err = c.secure(ctx, conn, request)
	}
	return conn, request.TLS, err
}

func (c connector) connectDirectly(ctx context.Context, request etcd.DialRequest) (conn net.Conn, err error) {
	needsTLS := request.TLS
	switch t := c.transport; {
	case needsTLS && t.DialTLSContext != nil:
		conn, err = t.DialTLSContext(ctx, request.Network, request.Address)
		needsTLS = false
	case needsTLS && t.DialTLS != nil:
		conn, err = t.DialTLS(request.Network, request.Address)
		needsTLS = false
	case t.DialContext != nil:
		conn, err = t.DialContext(ctx, request.Network, request.Address)
	case t.Dial != nil:
		conn, err = t.Dial(request.Network, request.Address)
	default:
		conn, err = new(net.Dialer).DialContext(ctx, request.Network, request.Address)
	}
	if err != nil {
		return nil, err
	}
	if conn == nil {
		return nil, errors.New("the dialer of Config.Transport has returned nothing; it must return a connection or an error")
	}
	if needsTLS {
		return c.secure(ctx, conn, request)
	}
	if secured, ok := conn.(*tls.Conn); ok {
		// If the handshake failed only at the first write, that request would count as sent.
		return c.handshake(ctx, secured)
	}
	return conn, nil
}

// Starts TLS on a connection, which it closes after a failure.
func (c connector) secure(ctx context.Context, conn net.Conn, request etcd.DialRequest) (net.Conn, error) {
	config := c.transport.TLSClientConfig.Clone()
	if config == nil {
		config = &tls.Config{}
	}
	if config.ServerName == "" {
		config.ServerName = serverName(request)
	}
	config.NextProtos = []string{request.Protocol}
	return c.handshake(ctx, tls.Client(conn, config))
}

func serverName(request etcd.DialRequest) string {
	// etcd names its Unix sockets host:port too, but they come with their folder.
	host, _, err := net.SplitHostPort(filepath.Base(request.Address))
	if err != nil {
		return "localhost"
	}
	return host
}

func (c connector) handshake(ctx context.Context, conn *tls.Conn) (net.Conn, error) {
	if limit := c.transport.TLSHandshakeTimeout; limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	if err := conn.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, fmt.Errorf("the TLS handshake has failed: %w; check the TLS settings of Config.Transport", err)
	}
	return conn, nil
}
