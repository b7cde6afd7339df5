package etcd

// #include <errno.h>
// #include <etcd_client.h>
//
// uintptr_t goBeforeCall(uintptr_t thread, etcd_call *call);
// void goAfterCall(uintptr_t handle, etcd_call *call);
//
// // Each thread has its own errno. A thread-local variable would need another library on Windows.
// static uintptr_t this_thread(void) { return (uintptr_t)&errno; }
//
// static void before_call(void *user_data, etcd_call *call)
// {
//     (void)user_data;
//     etcd_call_set_data(call, (void *)goBeforeCall(this_thread(), call));
// }
//
// static void after_call(void *user_data, etcd_call *call)
// {
//     (void)user_data;
//     uintptr_t handle = (uintptr_t)etcd_call_data(call);
//     if (handle != 0)
//         goAfterCall(handle, call);
// }
//
// static etcd_status set_hook(etcd_config *config)
// {
//     return etcd_config_set_hook(config, before_call, after_call, NULL, NULL);
// }
import "C"

import (
	"context"
	"log"
	"runtime"
	"runtime/cgo"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
)

// Hook runs before each call that sends requests, with the context of that call. The function that it returns, which may be nil,
// runs after the call. Watchers, mirrors, snapshots and background work have no hook. KV.Update and KV.Transact have one for each
// read and commit.
//
// Both halves run on the caller's goroutine, so several may run at once. A panic is recovered and written to the standard logger,
// and the call goes on. They must not close the client, or end the goroutine with runtime.Goexit, as testing.T.Fatal does. Their
// own calls get no hook, and those that take a thread fail with ErrWouldDeadlock. Each half takes a thread while it runs.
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

func setHook(config *C.etcd_config) C.etcd_status { return C.set_hook(config) }

// The halves of hooks that are running.
var runningHooks atomic.Int32

// Whether this goroutine is in either half of a hook, of any client. The library knows that, and then refuses to poll a queue.
func isInsideHook() bool {
	if runningHooks.Load() == 0 {
		return false
	}
	empty := C.etcd_queue_new()
	defer C.etcd_queue_free(empty)
	return C.etcd_queue_poll(empty, 0, 0) == -C.ETCD_ERR_WOULD_DEADLOCK
}

// A call from just before it starts until its hook has ended.
type hookedCall struct {
	Call
	ctx   context.Context
	hook  Hook
	turn  *turn // nil in a blocking call
	after func()
}

// The *hookedCall that each thread is starting. The library tells the first half of a hook nothing about the caller, but runs it
// on the caller's thread.
var startingCalls sync.Map

// Returns the result of start, a C function that may run the first half of the hook.
func withHook[T any](ctx context.Context, hook Hook, turn *turn, start func() T) T {
	if hook == nil {
		return start()
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	thread := C.this_thread()
	startingCalls.Store(thread, &hookedCall{ctx: ctx, hook: hook, turn: turn})
	defer startingCalls.Delete(thread)
	return start()
}

// Runs the first half. Returns a handle of the *hookedCall if there is a second half, and otherwise 0.
func beforeCall(thread C.uintptr_t, c *C.etcd_call) cgo.Handle {
	starting, found := startingCalls.LoadAndDelete(thread)
	if !found {
		return 0
	}
	call := starting.(*hookedCall)
	call.Operation, call.c = C.GoString(C.etcd_call_operation(c)), c
	call.recovering(func() { call.after = call.hook(call.ctx, &call.Call) })
	call.lock.Lock()
	call.c = nil
	call.lock.Unlock()
	if call.after == nil {
		return 0
	}
	return cgo.NewHandle(call)
}

func (call *hookedCall) end(c *C.etcd_call) {
	call.Endpoint = C.GoString(C.etcd_call_endpoint(c))
	call.Attempts = int(C.etcd_call_attempts(c))
	call.Status = Status(C.etcd_call_status(c))
	call.recovering(func() {
		if cErr := C.etcd_call_error(c); cErr != nil {
			err := copyError(cErr)
			call.Err = explainCancellation(call.ctx, err)
			call.Status = err.Status
		}
		call.after()
	})
}

// A panic must not unwind through the library. Raised again later, it would hide from the caller whether a write was applied.
func (call *hookedCall) recovering(half func()) {
	runningHooks.Add(1)
	defer runningHooks.Add(-1)
	if call.turn != nil {
		defer time.AfterFunc(hookPatience, call.turn.end).Stop()
	}
	returned := false // recover cannot tell panic(nil) from none
	defer func() {
		if value := recover(); !returned {
			log.Printf("etcd: panic in Config.Hook for %s: %v\n%s", call.Operation, value, debug.Stack())
		}
	}()
	half()
	returned = true
}
