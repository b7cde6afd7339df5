package switching

import (
	"bytes"
	"io"
	"net"
	"sync"
	"testing"
)

// Hands each connection to a function, and returns the address at which it accepts them.
func listen(t *testing.T, handle func(net.Conn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				handle(conn)
			}()
		}
	}()
	return listener.Addr().String()
}

// Joins a connection with a new one to the target, until either ends.
func forward(conn net.Conn, target string) {
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		io.Copy(conn, server)
		conn.Close()
	}()
	io.Copy(server, conn)
}

// A relay remembers what was sent through it. Keys are readable there over v2 and over v3.
type relay struct {
	address, target string

	lock   sync.Mutex
	sent   map[net.Conn][]byte
	banned []byte
}

func startRelay(t *testing.T, target string) *relay {
	r := &relay{target: target, sent: map[net.Conn][]byte{}}
	r.address = listen(t, func(conn net.Conn) { forward(recorded{conn, r}, target) })
	return r
}

func (r *relay) hasSeen(text string) bool {
	r.lock.Lock()
	defer r.lock.Unlock()
	for _, sent := range r.sent {
		if bytes.Contains(sent, []byte(text)) {
			return true
		}
	}
	return false
}

// Ends every connection that has sent the text, or sends it later.
func (r *relay) ban(text string) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.banned = []byte(text)
	for conn, sent := range r.sent {
		if bytes.Contains(sent, r.banned) {
			conn.Close()
		}
	}
}

type recorded struct {
	net.Conn
	relay *relay
}

func (c recorded) Read(buffer []byte) (int, error) {
	n, err := c.Conn.Read(buffer)
	r := c.relay
	r.lock.Lock()
	defer r.lock.Unlock()
	r.sent[c.Conn] = append(r.sent[c.Conn], buffer[:n]...)
	if r.banned != nil && bytes.Contains(r.sent[c.Conn], r.banned) {
		return 0, net.ErrClosed
	}
	return n, err
}
