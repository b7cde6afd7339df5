package etcd_test

import (
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// A server that answers every get of the keys API, because etcd does not show the headers that it has received.
func recordingServer(t *testing.T) (url string, requests <-chan *http.Request) {
	received := make(chan *http.Request, 100)
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		received <- request.Clone(context.Background())
		answerGet(response)
	}))
	t.Cleanup(server.Close)
	return server.URL, received
}

const getResponse = `{"action":"get","node":{"key":"/a","value":""}}`

func answerGet(response http.ResponseWriter) {
	response.Header().Set("X-Etcd-Cluster-Id", "1")
	response.Header().Set("X-Etcd-Index", "1")
	io.WriteString(response, getResponse)
}

// A server of the keys API that answers the read before a write, but not the write.
func serverThatAnswersNoWrite(t *testing.T) (url string, writes *atomic.Int32) {
	writes = new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.Method == http.MethodGet {
			answerGet(response)
			return
		}
		if request.Method == "PRI" { // a new client also tries HTTP/2
			return
		}
		io.Copy(io.Discard, request.Body)
		writes.Add(1)
		<-request.Context().Done()
	}))
	t.Cleanup(server.Close)
	return server.URL, writes
}

// A server whose certificate no client trusts.
func untrustedServer(t *testing.T) (url string) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL
}

// A way to the real etcd that delays its answers, and drops each new connection for which isOpen says no.
func relay(t *testing.T, delay time.Duration, isOpen func() bool) (url string) {
	url, connections := silentServer(t)
	ctx, address := testContext(t), strings.TrimPrefix(v3Config(t).Endpoints[0], "http://")
	forward := func(client net.Conn) {
		defer client.Close()
		if !isOpen() {
			return
		}
		server, err := net.Dial("tcp", address)
		if err != nil {
			return
		}
		go func() {
			defer server.Close()
			io.Copy(server, client)
		}()
		io.Copy(delayedWriter{client, delay}, server)
	}
	go func() {
		for {
			select {
			case connection := <-connections:
				go forward(connection)
			case <-ctx.Done():
				return
			}
		}
	}()
	return url
}

type delayedWriter struct {
	io.Writer
	delay time.Duration
}

func (w delayedWriter) Write(data []byte) (int, error) {
	time.Sleep(w.delay)
	return w.Writer.Write(data)
}
