package client

import (
	"bufio"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strings"

	"example.org/etcd/etcd"
)

var proxyPorts = map[string]string{"http": "80", "https": "443", "socks5": "1080", "socks5h": "1080"}

const mostProxyHeaderBytes = 64 << 10

// Returns nil for a direct connection.
func (c connector) proxyFor(ctx context.Context, request etcd.DialRequest) (*url.URL, error) {
	if c.transport.Proxy == nil || request.Network != "tcp" {
		return nil, nil
	}
	target := &url.URL{Scheme: "http", Host: request.Address, Path: "/"}
	if request.TLS {
		target.Scheme = "https"
	}
	question := http.Request{Method: http.MethodGet, URL: target, Host: target.Host, Header: http.Header{}}
	return c.transport.Proxy(question.WithContext(ctx))
}

// Returns a connection that leads through the proxy to the address.
func (c connector) tunnel(ctx context.Context, proxy *url.URL, address string) (net.Conn, error) {
	port, known := proxyPorts[proxy.Scheme]
	if !known {
		return nil, errors.New("the URL from Transport.Proxy has an unknown scheme; use http, https, socks5 or socks5h")
	}
	if proxy.Port() != "" {
		port = proxy.Port()
	}
	hop := etcd.DialRequest{Network: "tcp", Address: net.JoinHostPort(proxy.Hostname(), port), TLS: proxy.Scheme == "https", Protocol: "http/1.1"}
	conn, err := c.connectDirectly(ctx, hop)
	if err != nil {
		return nil, fmt.Errorf("cannot reach the proxy %s: %w", hop.Address, err)
	}
	opened := make(chan error, 1)
	go func() {
		if strings.HasPrefix(proxy.Scheme, "socks") {
			opened <- askSOCKS(conn, proxy.User, address)
		} else {
			opened <- c.askHTTPProxy(ctx, conn, proxy, address)
		}
	}()
	select {
	case err = <-opened:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		conn.Close() // this also ends the goroutine
		return nil, fmt.Errorf("the proxy %s has opened no tunnel: %w", hop.Address, err)
	}
	return conn, nil
}

func (c connector) askHTTPProxy(ctx context.Context, conn net.Conn, proxy *url.URL, address string) (err error) {
	header := c.transport.ProxyConnectHeader
	if get := c.transport.GetProxyConnectHeader; get != nil {
		if header, err = get(ctx, proxy, address); err != nil {
			return err
		}
	}
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: http.Header{}}
	maps.Copy(request.Header, header)
	if proxy.User != nil {
		password, _ := proxy.User.Password()
		request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(proxy.User.Username()+":"+password)))
	}
	if err := request.Write(conn); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(byteByByte{io.LimitReader(conn, mostProxyHeaderBytes)}), request)
	if err != nil {
		return err
	}
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("it has answered with HTTP %d; check its credentials, and that it allows CONNECT to %s", response.StatusCode, address)
	}
	return nil
}

// A server of HTTP/2 may speak first, and its bytes must not end up in the buffer for the proxy's response.
type byteByByte struct{ io.Reader }

func (r byteByByte) Read(buffer []byte) (int, error) { return io.LimitReader(r.Reader, 1).Read(buffer) }
