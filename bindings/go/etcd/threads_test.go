package etcd_test

import (
	"context"
	"errors"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

// The first thread of a kind of call, and the spare ones.
const threadsOfOneKind = 9

func TestV3BlockingCallsThatHangStarveNoOthers(t *testing.T) {
	silent, _ := silentServer(t)
	var begun atomic.Int32
	client, ctx := hookedClient(t, func(context.Context, *etcd.Call) func() {
		begun.Add(1)
		return nil
	}), testContext(t)
	var hanging []<-chan error
	for i := 0; i < 100; i++ {
		hanging = append(hanging, inBackground(func() error { return try(client.Status(ctx, silent)).err }))
	}
	eventually(t, "they have their threads", func() bool { return begun.Load() >= threadsOfOneKind })

	soon, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
	defer cancel()
	wantEqual(t, try(client.Status(soon, silent)).fails(t, context.DeadlineExceeded).Outcome, etcd.NotApplied)
	try(client.Status(ctx, v3Config(t).Endpoints[0])).ok(t)
	try(client.Leases(ctx)).ok(t)
	if count := begun.Load(); count > 50 {
		t.Errorf("%d calls have begun", count)
	}

	wantError(t, client.Close(), nil)
	for _, result := range hanging {
		if err := receive(t, result); !isOutage(err) {
			wantError(t, err, etcd.ErrClosed)
		}
	}
}

// Makes calls at once. Their hooks wait for each other, and then make the same call, which must end with want.
func meetInHooks(t *testing.T, count int, call func(context.Context, *etcd.Client) error, want error) {
	var client *etcd.Client
	var arrived, finished sync.WaitGroup
	arrived.Add(count)
	finished.Add(count)
	results := make(chan error, count)
	config := v3Config(t)
	config.Hook = func(ctx context.Context, _ *etcd.Call) func() {
		arrived.Done()
		arrived.Wait()
		results <- call(ctx, client)
		finished.Done()
		finished.Wait()
		return nil
	}
	client = try(etcd.New(config)).ok(t)
	ctx := testContext(t)
	var calls []<-chan error
	for i := 0; i < count; i++ {
		calls = append(calls, inBackground(func() error { return call(ctx, client) }))
	}
	for _, result := range calls {
		wantError(t, receive[error](t, results), want)
		wantError(t, receive(t, result), nil)
	}
	client.Close() // not after a failure, when it would wait for the hooks
}

func TestV3HooksThatWaitHoldUpNoOtherCall(t *testing.T) {
	get := func(ctx context.Context, c *etcd.Client) error { return try(c.KV().Get(ctx, "a")).err }
	meetInHooks(t, runtime.GOMAXPROCS(0)+20, get, nil)
}

func TestV3ABlockingCallInAHookWaitsForNoThread(t *testing.T) {
	list := func(ctx context.Context, c *etcd.Client) error { return try(c.Leases(ctx)).err }
	meetInHooks(t, threadsOfOneKind, list, etcd.ErrWouldDeadlock)
}

// The library gives up on a silent server after some seconds, and limits the requests of a lock by itself.
func isOutage(err error) bool {
	return errors.Is(err, etcd.ErrCluster) || errors.Is(err, etcd.ErrDNS) || os.IsTimeout(err)
}
