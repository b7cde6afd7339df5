package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"errors"
	"sync"
)

// Keeps a C object from being freed while calls use it.
type resource struct {
	users  sync.RWMutex
	once   sync.Once
	closed chan struct{}
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}

func (r *resource) use(call func() error) error {
	r.users.RLock()
	defer r.users.RUnlock()
	if isClosed(r.closed) {
		return statusError(ErrClosed)
	}
	return call()
}

// Makes a blocking call that close interrupts.
func (r *resource) block(ctx context.Context, call func(cContext, cError) C.etcd_status) error {
	err := r.use(func() error { return blockUntil(ctx, r.closed, call) })
	if isClosed(r.closed) && errors.Is(err, ErrCanceled) {
		return statusError(ErrClosed)
	}
	return err
}

// Calls free, only the first time, when all users have returned.
func (r *resource) close(free func()) {
	r.once.Do(func() {
		close(r.closed)
		r.users.Lock()
		defer r.users.Unlock()
		free()
	})
}
