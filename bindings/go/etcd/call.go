package etcd

// #include <etcd_client.h>
//
// // Exported by callbacks.go. A cgo.Handle is a number, of which only C can make a pointer and back.
// void goFutureReady(uintptr_t handle);
//
// static void future_ready(void *user_data, etcd_future *future)
// {
//     (void)future;
//     goFutureReady((uintptr_t)user_data);
// }
//
// static etcd_status on_ready(etcd_future *future, etcd_queue *queue, uintptr_t handle)
// {
//     return etcd_future_on_ready(future, queue, future_ready, (void *)handle, NULL);
// }
import "C"

import (
	"context"
	"runtime/cgo"
)

type (
	cContext = *C.etcd_context
	cFuture  = *C.etcd_future
	cError   = **C.etcd_error
)

// do makes a call: begin starts it, and take gets what it brought when it has ended.
func (c *Client) do(ctx context.Context, begin func(*C.etcd_context) *C.etcd_future,
	take func(*C.etcd_future, **C.etcd_error) C.etcd_status) error {
	if !c.enter() {
		return statusError(ErrClosed)
	}
	defer c.calls.Done()
	ctx, cancel := c.limited(ctx)
	defer cancel()
	carried := carry(ctx)
	defer carried.free()
	if ctx.Err() != nil {
		carried.end(ctx) // before the call, so that nothing is sent
	}
	future := withHook(ctx, c.hook, func() cFuture { return begin(carried.c) })
	if future == nil {
		return statusError(ErrNoMemory)
	}
	defer C.etcd_future_free(future)
	if err := c.wait(ctx, carried, future); err != nil {
		return err
	}
	var cErr *C.etcd_error
	status := take(future, &cErr)
	return explainCancellation(ctx, failure(status, cErr))
}

// Like do, for a call without a result. An invalid argument ends it before it begins.
func (c *Client) run(ctx context.Context, a *arguments, begin func(cContext) cFuture) error {
	if a.err != nil {
		return a.err
	}
	return c.do(ctx, begin, takeStatus)
}

func takeStatus(future cFuture, cErr cError) C.etcd_status { return C.etcd_future_take(future, cErr) }

// Makes a call that does not wait.
func (c *Client) direct(a *arguments, call func(cError) C.etcd_status) error {
	if a.err != nil {
		return a.err
	}
	if !c.enter() {
		return statusError(ErrClosed)
	}
	defer c.calls.Done()
	var cErr *C.etcd_error
	status := call(&cErr)
	return failure(status, cErr)
}

// Makes a blocking call, which takes a thread.
func (c *Client) block(ctx context.Context, a *arguments, call func(cContext, cError) C.etcd_status) error {
	if a.err != nil {
		return a.err
	}
	if !c.enter() {
		return statusError(ErrClosed)
	}
	defer c.calls.Done()
	ctx, cancel := c.limited(ctx)
	defer cancel()
	return withHook(ctx, c.hook, func() error { return blockUntil(ctx, nil, call) })
}

// Makes a blocking call, and cancels it when ctx ends or stop is closed.
func blockUntil(ctx context.Context, stop <-chan struct{}, call func(cContext, cError) C.etcd_status) error {
	carried := carry(ctx)
	defer carried.free()
	if ctx.Err() != nil {
		carried.end(ctx)
	} else if ctx.Done() != nil {
		defer afterContext(ctx, func() { carried.end(ctx) })()
	}
	if stop != nil {
		defer afterClose(stop, func() { C.etcd_context_cancel(carried.c) })()
	}
	var cErr *C.etcd_error
	status := call(carried.c, &cErr)
	return explainCancellation(ctx, failure(status, cErr))
}

// Runs action in a goroutine when the channel is closed. Once forget has returned, action is not running and never will.
func afterClose(channel <-chan struct{}, action func()) (forget func()) {
	forgotten := make(chan struct{})
	go func() {
		select {
		case <-channel:
			action()
			<-forgotten
		case <-forgotten:
		}
	}()
	return func() { forgotten <- struct{}{} }
}

// The same for the end of a context. after_context.go replaces it.
var afterContext = func(ctx context.Context, action func()) (forget func()) { return afterClose(ctx.Done(), action) }

func (c *Client) wait(ctx context.Context, carried carried, future *C.etcd_future) error {
	ready := make(chan struct{}, 1)
	handle := cgo.NewHandle(ready)
	if status := C.on_ready(future, c.queue.c, C.uintptr_t(handle)); status != C.ETCD_OK {
		handle.Delete()
		return statusError(Status(status))
	}
	select {
	case <-ready:
	case <-ctx.Done():
		carried.end(ctx)
		<-ready // at once; and the error tells whether a write may have happened
	}
	return nil
}
