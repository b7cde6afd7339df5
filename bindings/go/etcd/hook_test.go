package etcd_test

import (
	"context"
	"fmt"
	"log"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"example.org/etcd/etcd"
)

type spanKey struct{}

func hookedClient(t *testing.T, hook etcd.Hook) *etcd.Client {
	config := v3Config(t)
	config.Hook = hook
	return clientWith(t, config)
}

func goroutineID() string { return strings.Fields(string(debug.Stack()))[1] }

func TestV3AHookSeesEachKindOfCall(t *testing.T) {
	var seen []string
	var last *etcd.Call
	client := hookedClient(t, func(ctx context.Context, call *etcd.Call) func() {
		span := ctx.Value(spanKey{})
		return func() {
			seen, last = append(seen, fmt.Sprint(span, " ", call.Operation, " ", call.Status.Name())), call
		}
	})
	kv, ctx := client.KV(), context.WithValue(testContext(t), spanKey{}, "span")
	try(kv.Update(ctx, "a", increment)).ok(t)
	wantEqual(t, []any{last.Endpoint, last.Attempts, last.Err}, []any{v3Config(t).Endpoints[0], 1, nil})
	wantError(t, kv.Compact(ctx, 1<<62, false), etcd.FutureRevision)
	wantError(t, last.Err, etcd.FutureRevision)
	wantError(t, try(client.Register("b", "", 0)).ok(t).Close(ctx), nil)
	wantEqual(t, seen, []string{
		"span kv_stm_get ETCD_OK", "span kv_stm_commit ETCD_OK", "span kv_compact ETCD_ERR_API", "span registration_close ETCD_OK",
	})
}

func TestV3AHookHasTheGoroutineAndContextOfItsCaller(t *testing.T) {
	const goroutines, rounds = 8, 10
	var matches atomic.Int32
	client := hookedClient(t, func(ctx context.Context, _ *etcd.Call) func() {
		match := func() {
			if ctx.Value(spanKey{}) == goroutineID() {
				matches.Add(1)
			}
		}
		match()
		return match
	})
	ctx := testContext(t)
	var results []<-chan error
	for range goroutines {
		results = append(results, inBackground(func() (err error) {
			ctx := context.WithValue(ctx, spanKey{}, goroutineID())
			for round := 0; round < rounds && err == nil; round++ {
				_, err = client.KV().Get(ctx, "a")
			}
			return err
		}))
	}
	for _, result := range results {
		wantError(t, receive(t, result), nil)
	}
	wantEqual(t, matches.Load(), 2*goroutines*rounds)
}

func TestV3APanicInAHookIsLoggedAndTheWriteGoesOn(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	client := hookedClient(t, func(_ context.Context, call *etcd.Call) func() {
		if call.Operation == "kv_put" {
			panic("first half")
		}
		return func() { panic("second half") }
	})
	putKeys(t, client, "a")
	wantEqual(t, try(client.KV().Delete(testContext(t), "a")).ok(t).Count, 1)
	wantEqual(t, strings.Contains(logged.String(), "kv_put: first half"), true)
	wantEqual(t, strings.Contains(logged.String(), "kv_delete: second half"), true)
}

func atDepth(frames int, call func()) {
	if frames == 0 {
		call()
		return
	}
	atDepth(frames-1, call)
}

func TestV3TheCallsOfAHookGetNoHook(t *testing.T) {
	var client *etcd.Client
	var results []error
	client = hookedClient(t, func(context.Context, *etcd.Call) func() {
		read := func() {
			atDepth(100, func() { results = append(results, try(client.KV().Get(context.Background(), "a")).err) })
		}
		read()
		return read
	})
	putKeys(t, client, "a")
	wantEqual(t, results, []error{nil, nil})
}

func TestAHookSetsTheTraceparent(t *testing.T) {
	const traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	url, requests := recordingServer(t)
	var malformed, valid, late error
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2, Hook: func(_ context.Context, call *etcd.Call) func() {
		malformed, valid = call.SetTraceparent("00-1-2-01"), call.SetTraceparent(traceparent)
		return func() { late = call.SetTraceparent(traceparent) }
	}})
	try(client.Get(testContext(t), "/a", nil)).ok(t)
	wantEqual(t, receive(t, requests).Header.Get("traceparent"), traceparent)
	wantError(t, malformed, etcd.ErrInvalidArgument)
	wantError(t, valid, nil)
	wantError(t, late, etcd.ErrInvalidArgument)
}

// The hooks wait for each other, and then make a call.
func TestV3HooksThatWaitHoldUpNoOtherCall(t *testing.T) {
	count := runtime.GOMAXPROCS(0) + 20
	var client *etcd.Client
	var arrived, finished sync.WaitGroup
	arrived.Add(count)
	finished.Add(count)
	results := make(chan error, count)
	config := v3Config(t)
	config.Hook = func(ctx context.Context, _ *etcd.Call) func() {
		arrived.Done()
		arrived.Wait()
		results <- try(client.KV().Get(ctx, "a")).err
		finished.Done()
		finished.Wait()
		return nil
	}
	client = try(etcd.New(config)).ok(t)
	ctx := testContext(t)
	var calls []<-chan error
	for range count {
		calls = append(calls, inBackground(func() error { return try(client.KV().Get(ctx, "a")).err }))
	}
	for _, result := range calls {
		wantError(t, receive[error](t, results), nil)
		wantError(t, receive(t, result), nil)
	}
	client.Close() // not after a failure, when it would wait for the hooks
}

func TestV3AWriteThatIsCancelledInItsHookIsNotSent(t *testing.T) {
	ctx, cancel := context.WithCancel(testContext(t))
	defer cancel()
	client := hookedClient(t, func(_ context.Context, call *etcd.Call) func() {
		if call.Operation == "kv_put" {
			cancel()
		}
		return nil
	})
	try(client.KV().Get(ctx, "a")).ok(t)
	wantError(t, try(client.KV().Put(ctx, "a", "v")).err, context.Canceled)
	wantEqual(t, try(client.KV().Get(testContext(t), "a")).ok(t).Count, int64(0))
}
