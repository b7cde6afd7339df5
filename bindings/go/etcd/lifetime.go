package etcd

// #include <etcd_client.h>
//
// void goFutureReady(uintptr_t handle);
//
// static void context_ended(void *user_data, const etcd_error *reason)
// {
//     (void)reason;
//     goFutureReady((uintptr_t)user_data);
// }
//
// static etcd_status on_end(etcd_context *context, etcd_queue *queue, uintptr_t handle)
// {
//     return etcd_context_on_end(context, queue, context_ended, (void *)handle, NULL);
// }
import "C"

import (
	"context"
	"runtime"
	"runtime/cgo"
	"sync"
)

// The lifetime of a session or lock. A goroutine keeps it and its client reachable until it ends, so the garbage collector never
// releases a lock. Only the collector frees the C objects, so an ended lock can still be asked, and used as a fence.
type lifetime struct {
	client  *Client
	context *C.etcd_context
	status  func() C.etcd_status
	ended   chan struct{}
}

// Takes over the context, and the object that free frees, also if it fails. The caller has entered the client.
func newLifetime(client *Client, context cContext, status func() C.etcd_status, free func()) (*lifetime, C.etcd_status) {
	l := &lifetime{client, context, status, make(chan struct{})}
	freeAll := func(l *lifetime) {
		C.etcd_context_free(l.context)
		free()
	}
	ready := make(chan struct{}, 1)
	handle := cgo.NewHandle(ready)
	if status := C.on_end(context, client.queue.c, C.uintptr_t(handle)); status != C.ETCD_OK {
		handle.Delete()
		freeAll(l)
		return nil, status
	}
	runtime.SetFinalizer(l, freeAll)
	go func() {
		select {
		case <-ready:
		case <-client.ended:
			if len(ready) == 0 {
				handle.Delete() // the callback has not run, and no longer can
			}
		}
		close(l.ended)
	}()
	return l, C.ETCD_OK
}

// Err is nil while the lock or session is held, and ErrLeaseLost after its loss or release, or ErrClosed after Session.Detach.
// It reads the clock and sends nothing, so it is right even just after the process was paused.
func (l *lifetime) Err() error {
	defer runtime.KeepAlive(l)
	return failure(l.status(), nil)
}

// Done is closed soon after the lock or session has ended.
func (l *lifetime) Done() <-chan struct{} { return l.ended }

// Context returns a context that ends with the lock or session, with parent, or by cancel, which releases nothing in etcd.
// After a loss, errors.Is matches its Err with both ErrLeaseLost and context.Canceled. The calls that it ends match only
// ErrLeaseLost.
//
// Its Err and Done read the clock, and wait for no goroutine. Contexts derived from it learn of a loss a moment later.
func (l *lifetime) Context(parent context.Context) (ctx context.Context, cancel context.CancelFunc) {
	parent, cancelParent := context.WithCancel(parent)
	held := &heldContext{Context: parent, lifetime: l, done: make(chan struct{})}
	go func() {
		select {
		case <-parent.Done():
		case <-l.ended:
		}
		held.update()
	}()
	return held, func() {
		cancelParent()
		held.update()
	}
}

func (l *lifetime) contextErr() error {
	defer runtime.KeepAlive(l)
	if l.status() != C.ETCD_OK {
		// Only the C context tells a loss from a release, and a thread of the library may be about to end it.
		C.etcd_context_wait(l.context, -1)
	}
	switch status := Status(C.etcd_context_status(l.context)); status {
	case C.ETCD_OK:
		return nil
	case ErrCanceled:
		return context.Canceled
	default:
		return &Error{Status: status, Message: status.Error(), also: context.Canceled}
	}
}

type heldContext struct {
	context.Context
	lifetime *lifetime
	done     chan struct{}

	lock sync.Mutex
	err  error
}

func (c *heldContext) Done() <-chan struct{} {
	c.update()
	return c.done
}

func (c *heldContext) Err() error {
	c.update()
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.err
}

func (c *heldContext) update() {
	err := c.lifetime.contextErr()
	if err == nil {
		err = c.Context.Err()
	}
	c.lock.Lock()
	defer c.lock.Unlock()
	if err != nil && c.err == nil {
		c.err = err
		close(c.done)
	}
}
