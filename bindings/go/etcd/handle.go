package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"runtime"
	"sync"
)

// A handle owns a C object that outlives the function which made it. The object is freed once, by close or by the garbage collector,
// and never while C uses it. A handle also keeps its client from being closed as garbage.
type handle[P comparable] struct {
	client *Client
	free   func(P)

	users   sync.RWMutex
	pointer P // nil after close
}

// Takes over a C object. free must not refer to what holds the handle, because the collector never finalizes a cycle.
func own[P comparable](client *Client, pointer P, free func(P)) *handle[P] {
	h := &handle[P]{client: client, free: free, pointer: pointer}
	runtime.SetFinalizer(h, (*handle[P]).close)
	return h
}

// Returns the object, which stays valid until release, or nil after close.
func (h *handle[P]) acquire() P {
	h.users.RLock()
	return h.pointer
}

func (h *handle[P]) release() { h.users.RUnlock() }

func isNil[P comparable](pointer P) bool {
	var none P
	return pointer == none
}

// Passes the object to call, or fails with ErrClosed.
func (h *handle[P]) use(call func(P) error) error {
	pointer := h.acquire()
	defer h.release()
	if isNil(pointer) {
		return statusError(ErrClosed)
	}
	return call(pointer)
}

// Like Client.do, for a call of the object. It is not held during the wait, so close can free it, which ends the future.
// After close, the library refuses the nil that begin gets, and no result is taken.
func (h *handle[P]) do(ctx context.Context, begin func(P, cContext) cFuture, take func(cFuture, cError) C.etcd_status) error {
	return h.client.do(ctx, func(context cContext) cFuture {
		pointer := h.acquire()
		defer h.release()
		return begin(pointer, context)
	}, func(future cFuture, cErr cError) C.etcd_status {
		pointer := h.acquire()
		defer h.release()
		if isNil(pointer) {
			return C.ETCD_ERR_CLOSED
		}
		return take(future, cErr)
	})
}

// Returns when the object has been freed, by this call or by another.
func (h *handle[P]) close() {
	h.users.Lock()
	defer h.users.Unlock()
	if !isNil(h.pointer) {
		runtime.SetFinalizer(h, nil)
		h.free(h.pointer)
		var none P
		h.pointer = none
	}
}
