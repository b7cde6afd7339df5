//go:build unix

package etcd

// #include <etcd_client.h>
import "C"

import (
	"os"
	"syscall"
)

// A queue of the library whose descriptor Go's own poller watches: a goroutine that waits for callbacks takes no thread.
type queue struct {
	c    *C.etcd_queue
	file *os.File
	conn syscall.RawConn
}

func newQueue() (*queue, error) {
	c := C.etcd_queue_new()
	if c == nil {
		return nil, statusError(ErrNoMemory)
	}
	file, err := watchedFile(int(C.etcd_queue_fd(c)))
	if err != nil {
		C.etcd_queue_free(c)
		return nil, err
	}
	conn, err := file.SyscallConn()
	if err != nil {
		file.Close()
		C.etcd_queue_free(c)
		return nil, err
	}
	return &queue{c, file, conn}, nil
}

// A copy of the descriptor, since Go closes what it watches, and the queue's own is the queue's.
func watchedFile(fd int) (*os.File, error) {
	syscall.ForkLock.RLock()
	copied, err := syscall.Dup(fd)
	if err == nil {
		syscall.CloseOnExec(copied)
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, os.NewSyscallError("dup", err)
	}
	return os.NewFile(uintptr(copied), "etcd_queue"), nil // non-blocking, as the library made it: so Go polls it
}

// Waits for callbacks and runs them in this goroutine. Fails after stop.
func (q *queue) run() (err error) {
	waited := q.conn.Read(func(uintptr) bool {
		ran := C.etcd_queue_poll(q.c, 0, 0)
		if ran < 0 {
			err = statusError(Status(-ran))
		}
		return ran != 0
	})
	if waited != nil {
		return waited
	}
	return err
}

// Ends a run that waits and every later one; the goroutine that ran the callbacks frees the queue then.
func (q *queue) stop() { q.file.Close() }

func (q *queue) free() { C.etcd_queue_free(q.c) }
