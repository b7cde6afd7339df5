//go:build cgo

package etcd

import (
	"net"
	"os"
	"syscall"
	"time"
)

var loopback = [4]byte{127, 0, 0, 1}

// Returns two connected sockets: one for Go, and one that Go neither polls nor closes. Windows has no socketpair.
func socketPair() (net.Conn, int64, error) {
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: loopback[:]})
	if err != nil {
		return nil, 0, err
	}
	defer listener.Close()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, syscall.IPPROTO_TCP)
	if err != nil {
		return nil, 0, os.NewSyscallError("socket", err)
	}
	conn, err := acceptFrom(socket, listener)
	if err != nil {
		syscall.Closesocket(socket)
		return nil, 0, err
	}
	return conn, int64(socket), nil
}

// Connects the socket to the listener, and returns the other end.
func acceptFrom(socket syscall.Handle, listener *net.TCPListener) (net.Conn, error) {
	if err := syscall.Connect(socket, &syscall.SockaddrInet4{Addr: loopback, Port: listener.Addr().(*net.TCPAddr).Port}); err != nil {
		return nil, os.NewSyscallError("connect", err)
	}
	name, err := syscall.Getsockname(socket)
	if err != nil {
		return nil, os.NewSyscallError("getsockname", err)
	}
	own := name.(*syscall.SockaddrInet4)
	if err := listener.SetDeadline(time.Now().Add(5 * time.Second)); err != nil {
		return nil, err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return nil, err
		}
		// Any local process can connect to the listener, and must not get the connection to etcd.
		if peer := conn.RemoteAddr().(*net.TCPAddr); peer.Port == own.Port && peer.IP.Equal(own.Addr[:]) {
			return conn, nil
		}
		conn.Close()
	}
}
