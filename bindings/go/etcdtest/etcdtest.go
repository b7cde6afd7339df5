// Package etcdtest runs a private etcd for the tests of your own code. It needs the program etcd in PATH.
//
//	func TestCounter(t *testing.T) {
//		client := etcdtest.Start(t).Client(t)
//		...
//	}
//
// To pay for the start only once, call New in TestMain, and Server.Client in each test.
package etcdtest

import (
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"

	"example.org/etcd/etcd"
)

const howToGetEtcd = "install etcd (Debian and Ubuntu: apt-get install etcd-server; macOS: brew install etcd), " +
	"or unpack a release of etcd and add its folder to PATH"

// Server is an etcd of one member on free ports of 127.0.0.1, with its data in a temporary folder. Parallel tests may share it,
// but Stop and Restart affect them all.
type Server struct {
	member member
	owner  testing.TB // nil after New

	lock       sync.Mutex
	process    *process // nil while it is stopped
	closed     bool
	namespaces map[testing.TB]string
}

// Start starts a server that ends with the test, or fails the test.
func Start(t testing.TB) *Server {
	t.Helper()
	server, err := New()
	check(t, err)
	server.owner = t
	t.Cleanup(func() { check(t, server.Close()) })
	return server
}

// New starts a server, and returns when it answers. Close it.
func New() (*Server, error) {
	program, err := exec.LookPath("etcd")
	if err != nil {
		return nil, fmt.Errorf("etcdtest: %w; %s", err, howToGetEtcd)
	}
	folder, err := os.MkdirTemp("", "etcdtest-")
	if err != nil {
		return nil, fmt.Errorf("etcdtest: %w", err)
	}
	member, process, err := startOnFreePorts(program, folder)
	if err != nil {
		os.RemoveAll(folder)
		return nil, fmt.Errorf("etcdtest: %w", err)
	}
	return &Server{member: member, process: process, namespaces: map[testing.TB]string{}}, nil
}

// Endpoint is the server's URL. It stays the same after a restart.
func (s *Server) Endpoint() string { return url(s.member.clientPort) }

// Config returns the settings for a client in the test's own namespace, which is empty at first. Each call with the same t gives
// the same namespace, and a subtest has another. Members, users, leases and revisions belong to the whole server.
func (s *Server) Config(t testing.TB) etcd.Config {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.namespaces[t] == "" {
		// With a fixed width, none is a prefix of another.
		s.namespaces[t] = fmt.Sprintf("/test-%09d", len(s.namespaces))
	}
	return etcd.Config{Endpoints: []string{s.Endpoint()}, Namespace: s.namespaces[t], V3Root: s.namespaces[t], Protocol: 3}
}

// Client returns a new client with Config(t), which is closed when the test ends.
func (s *Server) Client(t testing.TB) *etcd.Client {
	t.Helper()
	client, err := etcd.New(s.Config(t))
	check(t, err)
	// Without a check, because the test may have left the server stopped.
	t.Cleanup(func() { client.Close() })
	return client
}

// Stop kills the server, as a crash would. It keeps its data. If it outlives the test, it runs again when the test has ended.
func (s *Server) Stop(t testing.TB) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.stop()
	if t == s.owner {
		return
	}
	t.Cleanup(func() {
		s.lock.Lock()
		defer s.lock.Unlock()
		if s.process == nil && !s.closed {
			s.start(t)
		}
	})
}

// Restart kills the server if it is running, starts it with the same data and ports, and returns when it answers.
func (s *Server) Restart(t testing.TB) {
	t.Helper()
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.closed {
		t.Fatal("etcdtest: the server was closed; use Stop for one that is to be restarted")
	}
	s.stop()
	s.start(t)
}

// Close kills the server and removes its data. Closing twice is fine.
func (s *Server) Close() error {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.stop()
	s.closed = true
	return os.RemoveAll(s.member.folder)
}

func (s *Server) start(t testing.TB) {
	t.Helper()
	var err error
	if s.process, err = s.member.start(); err != nil {
		t.Fatal("etcdtest: ", err)
	}
}

func (s *Server) stop() {
	if s.process != nil {
		s.process.kill()
		s.process = nil
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
