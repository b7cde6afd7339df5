//go:build cgo && unix

package etcd

import (
	"net"
	"os"
	"syscall"
)

// Returns two connected sockets: one for Go, and one that Go neither polls nor closes.
func socketPair() (net.Conn, int64, error) {
	syscall.ForkLock.RLock()
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(pair[0])
		syscall.CloseOnExec(pair[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, 0, os.NewSyscallError("socketpair", err)
	}
	file := os.NewFile(uintptr(pair[0]), "etcd_relay")
	defer file.Close()
	conn, err := net.FileConn(file)
	if err != nil {
		syscall.Close(pair[1])
		return nil, 0, err
	}
	return conn, int64(pair[1]), nil
}
