package etcd_test

import (
	"context"
	"errors"
	"os"
	"runtime"
	"testing"

	"example.org/etcd/etcd"
)

func TestV3ALockContextReportsALossBeforeAnotherGoroutineRuns(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for range 5 {
		lock := try(client.Lock(ctx, "job", nil)).ok(t)
		held, cancel := lock.Context(ctx)
		defer cancel()
		wantError(t, held.Err(), nil)
		deleted := inBackground(func() error { return try(client.KV().Delete(ctx, lock.Key())).err })
		for lock.Err() == nil && ctx.Err() == nil {
			runtime.Gosched()
		}
		wantError(t, held.Err(), etcd.ErrLeaseLost)
		wantError(t, held.Err(), context.Canceled)
		wantError(t, receive(t, deleted), nil)
	}
}

func TestV3ALossEndsCallsAndFencesWrites(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv, lock := client.KV(), try(client.Lock(ctx, "job", nil)).ok(t)
	held, cancel := lock.Context(ctx)
	defer cancel()
	derived, cancel := context.WithCancel(held)
	defer cancel()
	waiting := inBackground(func() error { return try(client.Observe(derived, "other", nil)).err })
	try(kv.Delete(ctx, lock.Key())).ok(t)
	wantError(t, receive(t, waiting), etcd.ErrLeaseLost)
	wantEqual(t, try(kv.Put(held, "a", "")).fails(t, etcd.ErrLeaseLost).Outcome, etcd.NotApplied)
	wantError(t, lock.Unlock(ctx), etcd.ErrLeaseLost)
	try(kv.Delete(ctx, "a", etcd.WithFence(lock))).fails(t, etcd.ErrLeaseLost)
	try(kv.Txn(ctx).Fence(lock).Then(etcd.OpPut("a", "")).Commit()).fails(t, etcd.ErrLeaseLost)
}

func TestV3WithLockReportsALossAndTheErrorOfTheJob(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	for _, result := range []error{nil, os.ErrInvalid} {
		err := client.WithLock(ctx, "job", nil, func(_ context.Context, lock *etcd.Lock) error {
			try(client.KV().Delete(ctx, lock.Key())).ok(t)
			return result
		})
		wantError(t, err, etcd.ErrLeaseLost)
		wantEqual(t, errors.Is(err, os.ErrInvalid), result != nil)
	}
}

func TestV3ALossDoesNotMatchACancellation(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	wantOnlyLoss := func(err error) {
		t.Helper()
		wantError(t, err, etcd.ErrLeaseLost)
		wantEqual(t, errors.Is(err, context.Canceled), false)
	}
	for _, result := range []func(context.Context) error{context.Context.Err, func(context.Context) error { return context.Canceled }} {
		wantOnlyLoss(client.WithLock(ctx, "job", nil, func(held context.Context, lock *etcd.Lock) error {
			try(client.KV().Delete(ctx, lock.Key())).ok(t)
			receive(t, held.Done())
			wantOnlyLoss(try(client.KV().Get(held, "a")).err)
			return result(held)
		}))
	}
}

func TestV3WithLockReleasesAfterACancellationAndAPanic(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		wantEqual[any](t, recover(), "in the job")
		wantEqual(t, countKeys(t, client), 0)
	}()
	client.WithLock(ctx, "job", nil, func(held context.Context, _ *etcd.Lock) error {
		cancel()
		wantEqual(t, held.Err(), context.Canceled)
		panic("in the job")
	})
}

func TestV3CancelledWaitersLeaveNoKey(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	try(client.Lock(ctx, "job", &etcd.LockOptions{Value: "first"})).ok(t)
	session := try(client.NewSession(ctx, 0)).ok(t)
	wantEqual(t, string(try(session.TryLock(ctx, "job", "")).fails(t, etcd.ErrLocked).Kv.Value), "first")
	waiting, cancel := context.WithCancel(ctx)
	one := inBackground(func() error { return try(client.Lock(waiting, "job", nil)).err })
	other := inBackground(func() error { return try(session.Lock(waiting, "job", "")).err })
	eventually(t, "both wait", func() bool { return countKeys(t, client) == 3 })
	cancel()
	wantError(t, receive(t, one), context.Canceled)
	wantError(t, receive(t, other), context.Canceled)
	eventually(t, "only the holder is left", func() bool { return countKeys(t, client) == 1 })
}

func TestV3AnEndedContextStillReleases(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	lock := try(client.Lock(ctx, "job", nil)).ok(t)
	session := try(client.NewSession(ctx, 0)).ok(t)
	try(session.Lock(ctx, "other", "")).ok(t)
	registration := try(client.Register("service", "", 0)).ok(t)
	wantError(t, registration.Wait(ctx), nil)
	ended, cancel := context.WithCancel(ctx)
	cancel()
	lock.Unlock(ended)
	session.Close(ended)
	registration.Close(ended)
	wantError(t, lock.Err(), etcd.ErrLeaseLost)
	wantError(t, session.Err(), etcd.ErrLeaseLost)
	eventually(t, "all keys are gone", func() bool { return countKeys(t, client) == 0 })
}

func TestV3AnObserverFollowsTheLeader(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	lock := try(client.Lock(ctx, "leader", nil)).ok(t)
	held, cancel := lock.Context(ctx)
	defer cancel()
	leader := try(client.Observe(ctx, "leader", nil)).ok(t)
	wantError(t, lock.SetValue(ctx, "new"), nil)
	leader = try(client.Observe(ctx, "leader", leader)).ok(t)
	wantEqual(t, string(leader.Value), "new")
	wantError(t, lock.Unlock(ctx), nil)
	wantEqual(t, held.Err(), context.Canceled)
	wantEqual(t, try(client.Observe(ctx, "leader", leader)).ok(t), nil)
}

func TestV3CloseReleasesWhatTheCollectorMustNot(t *testing.T) {
	config, ctx := v3Config(t), testContext(t)
	client, observer := clientWith(t, config), clientWith(t, config)
	done := try(client.Lock(ctx, "a", nil)).ok(t).Done()
	try(try(client.NewSession(ctx, 0)).ok(t).Lock(ctx, "b", "")).ok(t)
	wantError(t, try(client.Register("c", "", 0)).ok(t).Wait(ctx), nil)
	kept := try(client.Lock(ctx, "d", nil)).ok(t)
	for range 10 {
		runtime.GC()
		wantEqual(t, countKeys(t, observer), 4)
	}
	waiter := inBackground(func() error { return try(client.Lock(ctx, "a", nil)).err })
	eventually(t, "it waits", func() bool { return countKeys(t, observer) == 5 })
	wantError(t, client.Close(), nil)
	wantError(t, receive(t, waiter), etcd.ErrClosed)
	receive(t, done)
	wantEqual(t, countKeys(t, observer), 0)
	held, cancel := kept.Context(ctx)
	defer cancel()
	wantEqual(t, held.Err(), context.Canceled)
}
