package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"errors"
	"time"
)

// A context.Context as the library knows it. With the deadline, because the library divides the time that is left among the
// endpoints; the waiting caller cancels it when the context.Context is cancelled, so that no goroutine has to watch.
type carried struct {
	c           *C.etcd_context
	hasDeadline bool
}

type waitKey struct{}

// Marks a call that may wait for as long as its context allows, such as for a lock or a change.
func (c *Client) waiting(ctx context.Context) context.Context {
	if c.requestTimeout == 0 {
		return ctx
	}
	return context.WithValue(ctx, waitKey{}, c)
}

// Applies Config.RequestTimeout to a call without a deadline of its own.
func (c *Client) limited(ctx context.Context) (context.Context, context.CancelFunc) {
	if c.requestTimeout != 0 && ctx.Value(waitKey{}) != c {
		if _, hasDeadline := ctx.Deadline(); !hasDeadline {
			return context.WithTimeout(ctx, c.requestTimeout)
		}
	}
	return ctx, func() {}
}

func carry(ctx context.Context) carried {
	deadline, ok := ctx.Deadline()
	if !ok {
		return carried{c: C.etcd_context_new(nil)}
	}
	return carried{c: C.etcd_context_with_timeout_ms(nil, milliseconds(time.Until(deadline))), hasDeadline: true}
}

// Tells the library that ctx has ended. What ended by its deadline ends by the library's own in the same millisecond.
func (carried carried) end(ctx context.Context) {
	if ctx.Err() == context.DeadlineExceeded && carried.hasDeadline {
		return
	}
	C.etcd_context_cancel(carried.c)
}

// Before a call begins, this ensures that nothing is sent.
func (carried carried) endIfDone(ctx context.Context) {
	if ctx.Err() != nil {
		carried.end(ctx)
	}
}

// How far Go's clock may be behind the library's. On Windows it moves in steps of up to 16 ms.
const clockLag = 100 * time.Millisecond

// The library's timer may be quicker than that of ctx, by which callers tell its end from other errors.
func awaitDeadline(ctx context.Context, err error) {
	if !errors.Is(err, ErrDeadlineExceeded) || ctx.Done() == nil {
		return
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) <= clockLag {
		<-ctx.Done()
	}
}

func (carried carried) free() { C.etcd_context_free(carried.c) }
