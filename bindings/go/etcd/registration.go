package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"time"
)

// Registration keeps a key in etcd until it or its client is closed, and writes it again after a loss. If another program
// overwrites the key, it ends, and its calls fail with ErrCondition. For any number of goroutines.
type Registration struct {
	handle *handle[*C.etcd_registration]
	closer *closer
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
	r := &Registration{
		handle: own(c, registration, func(registration *C.etcd_registration) { C.etcd_registration_free(registration) }),
		closer: newCloser(c.closer),
	}
	// Until then, this goroutine keeps the collector from the registration and its client, which would delete the key.
	go func() {
		select {
		case <-r.closer.finished:
		case <-c.ended:
		}
		inTurn(r.handle.close)
	}()
	return r, nil
}

// Wait waits until etcd has the key with the latest value.
func (r *Registration) Wait(ctx context.Context) error {
	return r.handle.do(r.handle.client.waiting(ctx), func(registration *C.etcd_registration, context cContext) cFuture {
		return C.etcd_registration_wait_async(registration, context)
	}, takeStatus)
}

// SetValue changes the value, which is written in the background.
func (r *Registration) SetValue(value string) error {
	return r.handle.use(func(registration *C.etcd_registration) error {
		return failure(C.etcd_registration_set_value(registration, borrow(value), size(value)), nil)
	})
}

// Close deletes the key. If the call fails, that happens in the background. Later calls fail with ErrClosed. It waits for a Close
// of the registration or its client that has begun.
func (r *Registration) Close(ctx context.Context) error {
	return r.closer.run(ctx, func(isFirst bool) error {
		if !isFirst {
			return statusError(ErrClosed)
		}
		defer inTurn(r.handle.close)
		return r.handle.do(r.handle.client.waiting(ctx), func(registration *C.etcd_registration, context cContext) cFuture {
			return C.etcd_registration_close_async(registration, context)
		}, takeStatus)
	})
}
