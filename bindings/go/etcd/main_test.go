package etcd_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestMain(m *testing.M) {
	if os.Getenv("ETCD_ENDPOINTS") == "" {
		fmt.Fprintln(os.Stderr, "ETCD_ENDPOINTS is not set: these tests need an etcd."+
			" From the top of the source tree, scripts/with-etcd starts one.")
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// tempPath returns a path in a new folder. It avoids t.TempDir, whose cleanup needs a system call that wine 8 lacks.
func tempPath(t *testing.T, name string) string {
	folder := try(os.MkdirTemp("", "etcd-go-test")).ok(t)
	path := filepath.Join(folder, name)
	t.Cleanup(func() {
		os.Remove(path)
		os.Remove(folder)
	})
	return path
}

// No call of a test that goes well comes near it.
func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func clientOf(t *testing.T, endpoints ...string) *etcd.Client {
	t.Helper()
	client, err := etcd.New(etcd.Config{Endpoints: endpoints})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func testClient(t *testing.T) *etcd.Client {
	t.Helper()
	return clientOf(t, strings.Split(os.Getenv("ETCD_ENDPOINTS"), ",")...)
}

// A key that no other test and no other run has.
func testKey(t *testing.T) string {
	return fmt.Sprintf("/go-test-%d/%s", time.Now().UnixNano(), strings.ReplaceAll(t.Name(), "/", "-"))
}

// A server that takes connections and stays silent, because an etcd in good health answers at once.
func silentServer(t *testing.T) (url string, connections <-chan net.Conn) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	accepted := make(chan net.Conn, 1000)
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			accepted <- connection
		}
	}()
	return "http://" + listener.Addr().String(), accepted
}

// Waits for a condition that comes true by itself.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(10 * time.Second); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within 10 s: %s", what)
		}
	}
}

func must[T any](t *testing.T) func(value T, err error) T {
	return func(value T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}
