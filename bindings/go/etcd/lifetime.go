package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"sync"
)

// The lifetime of a session or lock. A goroutine keeps it and its client reachable until it ends, so the garbage collector never
// releases a lock. Only the collector frees the C objects, so an ended lock can still be asked, and used as a fence.
type lifetime struct {
	context *handle[cContext]
	status  func() C.etcd_status
	closer  *closer
	ended   chan struct{}
	ending  sync.Mutex // so that only one thread waits in contextErr
}

// Follows an object whose context ends with it, and which owner also ends. It takes over the context, and closes the object if it
// fails. The caller has entered the client.
func newLifetime[P comparable](object *handle[P], owner *closer, context cContext,
	status func(P) C.etcd_status) (*lifetime, C.etcd_status) {
	client := object.client
	l := &lifetime{
		context: own(client, context, func(context cContext) { C.etcd_context_free(context) }),
		status: func() C.etcd_status {
			defer object.release()
			return status(object.acquire())
		},
		closer: newCloser(owner),
		ended:  make(chan struct{}),
	}
	ended := make(chan struct{})
	if status := client.onEnd(context, func() { close(ended) }); status != C.ETCD_OK {
		l.context.close()
		object.close()
		return nil, status
	}
	go func() {
		select {
		case <-ended:
		case <-client.ended:
		}
		close(l.ended)
	}()
	return l, C.ETCD_OK
}

// Err is nil while the lock or session is held, and ErrLeaseLost after its loss or release, or ErrClosed after Session.Detach.
// It reads the clock and sends nothing, so it is right even just after the process was paused.
func (l *lifetime) Err() error { return failure(l.status(), nil) }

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
	held := l.context.acquire()
	defer l.context.release()
	if l.status() != C.ETCD_OK {
		// Only the C context tells a loss from a release, and a thread of the library may be about to end it.
		l.ending.Lock()
		C.etcd_context_wait(held, -1)
		l.ending.Unlock()
	}
	switch status := Status(C.etcd_context_status(held)); status {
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
