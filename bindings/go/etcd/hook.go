package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"log"
	"reflect"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

// Hook runs before each call that sends requests, with the context of that call. The function that it returns, which may be nil,
// runs after the call. Watchers, mirrors, snapshots and background work have no hook. KV.Update and KV.Transact have one for each
// read and commit.
//
// Both halves run on the caller's goroutine, so several may run at once. A panic is recovered and written to the standard logger,
// and the call goes on. They must not close the client, or end the goroutine with runtime.Goexit, as testing.T.Fatal does. Their
// own calls get no hook.
type Hook func(ctx context.Context, call *Call) (after func())

// Call is one call, as a Hook sees it. All fields but Operation are set when the call has ended.
type Call struct {
	Operation string // the C function without "etcd_", such as "kv_put"
	Endpoint  string // the URL that answered, or else the last one tried, without credentials; "" if none was tried
	Attempts  int    // 1 if the call's only request needed no failover
	Status    Status // 0 after a success
	Err       error  // an *Error, or nil after a success

	lock sync.Mutex
	c    *C.etcd_call // nil once the first half has returned
}

// SetTraceparent sends the header "traceparent" of W3C Trace Context with the call's requests. It fails with ErrInvalidArgument
// after the first half of the hook, and if the text is not of the form "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01".
func (call *Call) SetTraceparent(traceparent string) error {
	var a arguments
	defer a.free()
	text := a.text("traceparent", traceparent)
	call.lock.Lock()
	defer call.lock.Unlock()
	if call.c == nil {
		a.refuse("traceparent: the call has begun; set it in the first half of the hook")
	}
	if a.err != nil {
		return a.err
	}
	status := C.etcd_call_set_traceparent(call.c, text)
	if status == C.ETCD_ERR_INVALID_ARGUMENT {
		a.refuse("traceparent: must be 2, 32, 16 and 2 lower-case hexadecimal digits, with a hyphen between them")
		return a.err
	}
	return failure(status, nil)
}

// Runs the first half of the hook for a lazy future, and returns the function that runs the second half with the call's error.
// It returns nil if there is no second half.
func (c *Client) beforeCall(ctx context.Context, future cFuture) (afterCall func(error)) {
	if c.hook == nil {
		return nil
	}
	native := C.etcd_future_call(future)
	if native == nil || isInsideHook() {
		return nil
	}
	call := &Call{Operation: C.GoString(C.etcd_call_operation(native)), c: native}
	var after func()
	runHalf(call, func() { after = c.hook(ctx, call) })
	call.lock.Lock()
	call.c = nil
	call.lock.Unlock()
	if after == nil {
		return nil
	}
	return func(err error) {
		ended := C.etcd_future_call(future)
		call.Endpoint = C.GoString(C.etcd_call_endpoint(ended))
		call.Attempts = int(C.etcd_call_attempts(ended))
		if failed, ok := err.(*Error); ok {
			copied := *failed // the hook may keep it, and the caller adds to its own
			call.Err = &copied
			call.Status = copied.Status
		}
		runHalf(call, after)
	}
}

// The halves of hooks that are running.
var runningHooks atomic.Int32

// Gives up the turn, because a hook may wait. It logs a panic, which would hide from the caller whether a write was applied.
//
//go:noinline
func runHalf(call *Call, half func()) {
	endTurn()
	defer beginTurn()
	runningHooks.Add(1)
	defer runningHooks.Add(-1)
	returned := false // recover cannot tell panic(nil) from none
	defer func() {
		if value := recover(); !returned {
			log.Printf("etcd: panic in Config.Hook for %s: %v\n%s", call.Operation, value, debug.Stack())
		}
	}()
	half()
	returned = true
}

// Whether this goroutine is in either half of a hook, of any client. Only its stack tells, because a hook may use any context.
func isInsideHook() bool {
	if runningHooks.Load() == 0 {
		return false
	}
	entry := reflect.ValueOf(runHalf).Pointer()
	var callers [64]uintptr
	for skip := 0; ; skip += len(callers) {
		count := runtime.Callers(skip, callers[:])
		for _, caller := range callers[:count] {
			if function := runtime.FuncForPC(caller - 1); function != nil && function.Entry() == entry {
				return true
			}
		}
		if count < len(callers) {
			return false
		}
	}
}
