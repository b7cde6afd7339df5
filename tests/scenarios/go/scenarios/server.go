package main

import (
	"log"
	"net"
)

// A server of the program's own that takes connections and stays silent, because an etcd in good health answers at once.
type silentServer struct{ net.Listener }

func startSilentServer() silentServer {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	return silentServer{listener}
}

func (s silentServer) url() string { return "http://" + s.Addr().String() }

// Waits for a connection; from then on a call is blocked on this server.
func (s silentServer) waitForConnection() {
	if _, err := s.Accept(); err != nil {
		log.Fatal(err)
	}
}
