//go:build cgo

package etcd

import (
	"io"
	"net"
	"time"
)

// How soon a relay ends when one of its sides is gone and the other hangs.
const relayPatience = time.Second

// Copies between a socket pair and a dialer's connection, which need not have a descriptor. It closes both when either ends.
type relay struct{ library, server net.Conn }

func (r relay) start() {
	received, sent := make(chan struct{}), make(chan struct{})
	stalls := time.NewTicker(relayPatience)
	stalls.Stop()
	go func() {
		defer close(received)
		// Without their other methods, since a splice would hold a pipe for each connection, and pass by a wrapper's Read.
		_, _ = io.Copy(struct{ io.Writer }{r.library}, struct{ io.Reader }{r.server})
	}()
	go func() {
		defer close(sent)
		r.send(stalls, received)
	}()
	go func() {
		r.wait(stalls, received, sent)
		r.library.Close()
		r.server.Close()
	}()
}

// Copies to the server. The ticker runs only during a write, so an idle relay costs no time.
func (r relay) send(stalls *time.Ticker, received <-chan struct{}) {
	buffer := make([]byte, 32<<10)
	for {
		count, err := r.library.Read(buffer)
		if err != nil {
			return
		}
		stalls.Reset(relayPatience)
		_, err = r.server.Write(buffer[:count])
		stalls.Stop()
		if err != nil {
			break
		}
	}
	// A server may answer and close before it has read the whole request, and that answer must still arrive.
	select {
	case <-received:
	case <-time.After(relayPatience):
	}
}

// Returns when either side has ended.
func (r relay) wait(stalls *time.Ticker, received, sent <-chan struct{}) {
	for {
		select {
		case <-received:
			return
		case <-sent:
			return
		case <-stalls.C:
			// Nobody reads from the library while a write hangs, but an empty write shows that it has closed its end.
			if _, err := r.library.Write(nil); err != nil {
				return
			}
		}
	}
}
