package client

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// A front is one address for changing servers, and counts the connections to them.
type front struct {
	url      string
	accepted atomic.Int32

	lock   sync.Mutex
	target string
	open   []net.Conn
}

func startFront(t *testing.T, endpoint string) *front {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	f := &front{url: "http://" + listener.Addr().String()}
	f.turnTo(endpoint)
	t.Cleanup(func() {
		listener.Close()
		f.turnTo("")
	})
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			f.accepted.Add(1)
			go f.forward(conn)
		}
	}()
	return f
}

func (f *front) forward(conn net.Conn) {
	defer conn.Close()
	f.lock.Lock()
	f.open = append(f.open, conn)
	server, err := net.Dial("tcp", f.target)
	f.lock.Unlock()
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		io.Copy(server, conn)
	}()
	io.Copy(conn, server)
}

// Breaks the connections, as the restart of a server would.
func (f *front) turnTo(endpoint string) {
	f.lock.Lock()
	defer f.lock.Unlock()
	for _, conn := range f.open {
		conn.Close()
	}
	f.target, f.open = strings.TrimPrefix(endpoint, "http://"), nil
}

// Starts a server of v2 on which every key has this value.
func serveValue(t *testing.T, value string) string {
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		response.Header().Set("X-Etcd-Cluster-Id", "1")
		response.Header().Set("X-Etcd-Index", "1")
		io.WriteString(response, `{"action":"get","node":{"key":"/key","value":"`+value+`"}}`)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// Starts a server of v2 that answers a get and a watch alike, with this value at index 2.
func serveMember(t *testing.T, value string) string {
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		response.Header().Set("X-Etcd-Cluster-Id", "1")
		response.Header().Set("X-Etcd-Index", "2")
		if request.FormValue("waitIndex") != "3" {
			io.WriteString(response, `{"action":"set","node":{"key":"/key","value":"`+value+`","modifiedIndex":2}}`+"\n")
		}
		if request.FormValue("wait") == "true" {
			response.(http.Flusher).Flush()
			<-request.Context().Done()
		}
	}))
	t.Cleanup(func() {
		server.Listener.Close()
		server.CloseClientConnections()
	})
	return server.URL
}
