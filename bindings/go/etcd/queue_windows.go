package etcd

// #include <etcd_client.h>
import "C"

import (
	"os"
	"sync"
	"sync/atomic"
)

// A queue of the library. Go's poller cannot watch its handle, so the goroutine that runs callbacks waits in C, on a thread.
type queue struct {
	c       *C.etcd_queue
	stopped atomic.Bool
	lock    sync.Mutex // stop may be called during or after free
}

func newQueue() (*queue, error) {
	c := C.etcd_queue_new()
	if c == nil {
		return nil, statusError(ErrNoMemory)
	}
	return &queue{c: c}, nil
}

// Waits for callbacks and runs them in this goroutine. Fails after stop.
func (q *queue) run() error {
	for !q.stopped.Load() {
		switch ran := C.etcd_queue_poll(q.c, -1, 0); {
		case ran < 0:
			return statusError(Status(-ran))
		case ran > 0:
			return nil
		}
	}
	return os.ErrClosed
}

// Ends a run that waits and every later one.
func (q *queue) stop() {
	q.lock.Lock()
	defer q.lock.Unlock()
	q.stopped.Store(true)
	C.etcd_queue_wakeup(q.c) // ignores nil
}

func (q *queue) free() {
	q.lock.Lock()
	defer q.lock.Unlock()
	C.etcd_queue_free(q.c)
	q.c = nil
}
