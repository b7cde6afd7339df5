package etcd

// #include <etcd_client.h>
import "C"

import "context"

type (
	cContext = *C.etcd_context
	cFuture  = *C.etcd_future
	cError   = **C.etcd_error
)

// do makes a call: begin starts it, and take gets what it brought when it has ended.
func (c *Client) do(ctx context.Context, begin func(*C.etcd_context) *C.etcd_future,
	take func(*C.etcd_future, **C.etcd_error) C.etcd_status) (err error) {
	if !c.enter() {
		return statusError(ErrClosed)
	}
	defer c.calls.Done()
	ctx, cancel := c.limited(ctx)
	defer cancel()
	defer func() { awaitDeadline(ctx, err) }()
	defer c.log.await(ctx, logPatience)
	beginTurn()
	defer endTurn()
	carried := carry(ctx)
	defer carried.free()
	carried.endIfDone(ctx)
	future := begin(carried.c)
	if future == nil {
		return statusError(ErrNoMemory)
	}
	defer C.etcd_future_free(future)
	if afterCall := c.beforeCall(ctx, future); afterCall != nil {
		defer func() { afterCall(err) }()
	}
	carried.endIfDone(ctx) // a hook may have waited, and its future has not begun
	if err := c.wait(ctx, carried, future); err != nil {
		return err
	}
	var cErr *C.etcd_error
	status := take(future, &cErr)
	return c.dials.restore(explainCancellation(ctx, failure(status, cErr)))
}

// Like do. An invalid argument ends the call before it begins.
func (c *Client) call(ctx context.Context, a *arguments, begin func(cContext) cFuture, take func(cFuture, cError) C.etcd_status) error {
	if a.err != nil {
		return a.err
	}
	return c.do(ctx, begin, take)
}

// Like call, for one without a result.
func (c *Client) run(ctx context.Context, a *arguments, begin func(cContext) cFuture) error {
	return c.call(ctx, a, begin, takeStatus)
}

func takeStatus(future cFuture, cErr cError) C.etcd_status { return C.etcd_future_take(future, cErr) }

// Makes a call that does not wait.
func (c *Client) direct(a *arguments, call func(cError) C.etcd_status) (err error) {
	inTurn(func() { err = c.directNow(a, call) })
	return err
}

// Like direct, for a read from memory, which needs no turn.
func (c *Client) directNow(a *arguments, call func(cError) C.etcd_status) error {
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

// Like call, for a request that also has a blocking form. One that is alone blocks, because a future would wake two more threads.
// The others are futures, which share their wakeups, so that all requests of a client together take at most one thread. A hook
// needs a future.
func (c *Client) blockIfAlone(ctx context.Context, a *arguments, block func(cContext, cError) C.etcd_status,
	begin func(cContext) cFuture, take func(cFuture, cError) C.etcd_status) error {
	defer c.requests.Add(-1)
	if c.requests.Add(1) > 1 || c.hook != nil {
		return c.call(ctx, a, begin, take)
	}
	return c.blockNow(ctx, a, block)
}

// Makes a blocking call, which takes a thread and has no hook. The caller limits their number.
func (c *Client) blockNow(ctx context.Context, a *arguments, call func(cContext, cError) C.etcd_status) error {
	if a.err != nil {
		return a.err
	}
	if !c.enter() {
		return statusError(ErrClosed)
	}
	defer c.calls.Done()
	ctx, cancel := c.limited(ctx)
	defer cancel()
	defer c.log.await(ctx, logPatience)
	return c.dials.restore(blockUntil(ctx, call))
}

// Makes a blocking call, and cancels it when ctx ends.
func blockUntil(ctx context.Context, call func(cContext, cError) C.etcd_status) error {
	carried := carry(ctx)
	defer carried.free()
	if ctx.Err() != nil {
		carried.end(ctx)
	} else if ctx.Done() != nil {
		defer afterContext(ctx, func() { carried.end(ctx) })()
	}
	var cErr *C.etcd_error
	status := call(carried.c, &cErr)
	err := failure(status, cErr)
	awaitDeadline(ctx, err)
	return explainCancellation(ctx, err)
}

// Runs action in a goroutine when ctx ends. Once forget has returned, action is not running and never will.
func afterContext(ctx context.Context, action func()) (forget func()) {
	finished := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(finished)
		action()
	})
	return func() {
		if !stop() {
			<-finished
		}
	}
}

// Gives up the turn while it waits.
func (c *Client) wait(ctx context.Context, carried carried, future *C.etcd_future) error {
	if C.etcd_future_is_ready(future) {
		return nil
	}
	ready := make(chan struct{})
	if status := c.onReady(future, func() { close(ready) }); status != C.ETCD_OK {
		return statusError(Status(status))
	}
	endTurn()
	defer beginTurn()
	select {
	case <-ready:
	case <-ctx.Done():
		inTurn(func() { carried.end(ctx) })
		<-ready // at once; and the error tells whether a write may have happened
	}
	return nil
}
