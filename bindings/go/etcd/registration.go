package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"runtime"
	"time"
)

// Registration keeps a key in etcd until it or its client is closed, and writes it again after a loss. If another program
// overwrites the key, it ends, and its calls fail with ErrCondition. For any number of goroutines.
type Registration struct {
	resource
	c    *C.etcd_registration
	hook Hook
}

// Register starts a registration, and returns at once. The key outlasts the process by at most ttl; 0 means 60 s.
func (c *Client) Register(key, value string, ttl time.Duration) (*Registration, error) {
	var a arguments
	defer a.free()
	cTTL := a.ttl(ttl)
	var registration *C.etcd_registration
	err := c.direct(&a, func(cErr cError) C.etcd_status {
		return C.etcd_registration_new(c.c, a.copy(key), size(key), a.copy(value), size(value), cTTL, &registration, cErr)
	})
	if err != nil {
		return nil, err
	}
	r := &Registration{resource{closed: make(chan struct{})}, registration, c.hook}
	go func() {
		select {
		case <-r.closed:
		case <-c.ended:
			r.close(func() { C.etcd_registration_free(r.c) })
		}
		runtime.KeepAlive(c) // whose finalizer would delete the key
	}()
	return r, nil
}

// Wait waits until etcd has the key with the latest value.
func (r *Registration) Wait(ctx context.Context) error {
	return r.block(ctx, func(context cContext, cErr cError) C.etcd_status {
		return C.etcd_registration_wait(r.c, context, cErr)
	})
}

// SetValue changes the value, which is written in the background.
func (r *Registration) SetValue(value string) error {
	var a arguments
	defer a.free()
	return r.use(func() error { return failure(C.etcd_registration_set_value(r.c, a.copy(value), size(value)), nil) })
}

// Close deletes the key. If the call fails, that happens in the background. Later calls fail with ErrClosed.
func (r *Registration) Close(ctx context.Context) error {
	defer r.close(func() { C.etcd_registration_free(r.c) })
	return r.block(ctx, func(context cContext, cErr cError) C.etcd_status {
		return withHook(ctx, r.hook, func() C.etcd_status { return C.etcd_registration_close(r.c, context, cErr) })
	})
}
