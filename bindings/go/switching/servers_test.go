package switching

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

var portsUsed atomic.Int32

// Each process has a loopback address of its own, so that no other test takes a port before a server binds it.
func freeAddress() string {
	pid := os.Getpid()
	host := net.IPv4(127, byte(128+pid>>16), byte(pid>>8), byte(pid))
	for {
		address := fmt.Sprint(host, ":", 9000+portsUsed.Add(1))
		// A listener as the probe could live on for a moment in a child that another test is just starting.
		socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
		if err != nil {
			panic(err)
		}
		parsed, _ := net.ResolveTCPAddr("tcp", address)
		syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
		err = syscall.Bind(socket, &syscall.SockaddrInet4{Port: parsed.Port, Addr: *(*[4]byte)(host.To4())})
		syscall.Close(socket)
		if err != syscall.EADDRINUSE {
			return address
		}
	}
}

// A member is an etcd that its clients and its peers reach through relays.
type member struct {
	name           string
	clients, peers *relay
	flags          []string
	command        *exec.Cmd
}

type cluster []*member

func startMember(t *testing.T) *member { return startCluster(t, 1)[0] }

func startCluster(t *testing.T, size int) (members cluster) {
	var peers []string
	for i := range size {
		m := &member{name: fmt.Sprint("member", i), clients: startRelay(t, freeAddress()), peers: startRelay(t, freeAddress())}
		members, peers = append(members, m), append(peers, m.name+"=http://"+m.peers.address)
	}
	for _, m := range members {
		m.flags = []string{
			"--name", m.name, "--data-dir", filepath.Join(t.TempDir(), "data"), "--initial-cluster", strings.Join(peers, ","),
			"--listen-client-urls", "http://" + m.clients.target, "--advertise-client-urls", m.url(),
			"--listen-peer-urls", "http://" + m.peers.target, "--initial-advertise-peer-urls", "http://" + m.peers.address,
			"--heartbeat-interval", either(size == 1, "10", "100"), "--election-timeout", either(size == 1, "50", "1000"),
		}
		m.start(t)
		t.Cleanup(m.kill)
	}
	for _, m := range members {
		m.await(t)
	}
	return members
}

func (m *member) url() string { return "http://" + m.clients.address }

func (m *member) start(t *testing.T) {
	m.command = exec.Command(*etcdProgram, m.flags...)
	// Unlike a flag, a variable does no harm in a version that does not know it.
	m.command.Env = []string{
		fmt.Sprint("ETCD_ENABLE_V2=", *overV2), "ETCD_UNSAFE_NO_FSYNC=true", "ETCD_STRICT_RECONFIG_CHECK=false", "ETCD_BCRYPT_COST=4",
		"ETCD_UNSUPPORTED_ARCH=" + runtime.GOARCH,
	}
	m.command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(t, m.command.Start())
}

func (m *member) await(t *testing.T) {
	t.Helper()
	keys := keysAt(t, m.url())
	eventually(t, func() error {
		return errorOf(keys.Get(within(t, 2*time.Second), "/", &client.GetOptions{Quorum: true}))
	})
}

func (m *member) kill() {
	m.command.Process.Kill()
	m.command.Wait()
}

// Returns when the process has stopped, which is later than the signal.
func (m *member) freeze(t *testing.T) {
	check(t, m.command.Process.Signal(syscall.SIGSTOP))
	eventually(t, func() error { return errorOf(syscall.Wait4(m.command.Process.Pid, nil, syscall.WUNTRACED, nil)) })
}

func (m *member) wake(t *testing.T) { check(t, m.command.Process.Signal(syscall.SIGCONT)) }

func (members cluster) urlsWithout(omitted *member) (urls []string) {
	for _, m := range members {
		if m != omitted {
			urls = append(urls, m.url())
		}
	}
	return urls
}

func (members cluster) urls() []string { return members.urlsWithout(nil) }

// Cuts a member off from its peers, but not from its clients.
func (members cluster) isolate(t *testing.T, lonely *member) {
	listed, err := client.NewMembersAPI(clientAt(t, lonely.url())).List(within(t, patience))
	check(t, err)
	for _, entry := range listed {
		if entry.PeerURLs[0] == "http://"+lonely.peers.address {
			for _, m := range members {
				m.peers.ban(either(m == lonely, "HTTP", "X-Server-From: "+entry.ID))
			}
		}
	}
}

// Starts a web server, and returns its URL.
func serve(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func answer(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}
