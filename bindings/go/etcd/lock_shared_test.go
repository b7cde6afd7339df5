package etcd_test

import (
	"context"
	"testing"

	"example.org/etcd/etcd"
)

func TestV3ReadersHoldTogetherAlsoInOneSession(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	session := try(client.NewSession(ctx, 0)).ok(t)
	for _, reader := range []*etcd.Lock{
		try(client.LockShared(ctx, "job", &etcd.LockOptions{Value: "oldest"})).ok(t),
		try(client.LockShared(ctx, "job", &etcd.LockOptions{NoWait: true})).ok(t),
		try(session.LockShared(ctx, "job", "")).ok(t),
		try(session.TryLockShared(ctx, "job", "")).ok(t),
	} {
		wantError(t, reader.Err(), nil)
	}
	wantEqual(t, string(try(client.Holder(ctx, "job")).ok(t).Value), "oldest")
	try(client.Lock(ctx, "job", &etcd.LockOptions{NoWait: true})).fails(t, etcd.ErrLocked)
	try(session.TryLock(ctx, "job", "")).fails(t, etcd.ErrLocked)
}

func TestV3TheWritesOfEachReaderAreFenced(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv := client.KV()
	kept := try(client.LockShared(ctx, "job", nil)).ok(t)
	err := client.WithLockShared(ctx, "job", nil, func(held context.Context, lost *etcd.Lock) error {
		try(kv.Put(ctx, "a", "1", etcd.WithFence(lost))).ok(t)
		try(kv.Delete(ctx, lost.Key())).ok(t)
		receive(t, held.Done())
		try(kv.Put(ctx, "a", "2", etcd.WithFence(lost))).fails(t, etcd.ErrLeaseLost)
		return nil
	})
	wantError(t, err, etcd.ErrLeaseLost)
	try(kv.Put(ctx, "a", "3", etcd.WithFence(kept))).ok(t)
}

func TestV3TheHookNamesReadersAsItNamesWriters(t *testing.T) {
	config, ctx := v3Config(t), testContext(t)
	var operation string
	config.Hook = func(_ context.Context, call *etcd.Call) func() { return func() { operation = call.Operation } }
	client := clientWith(t, config)
	session := try(client.NewSession(ctx, 0)).ok(t)
	wantName := func(name string, asked attempt[*etcd.Lock]) {
		t.Helper()
		wantEqual(t, operation, name)
		wantError(t, asked.ok(t).Unlock(ctx), nil)
	}
	for _, lock := range []func(context.Context, string, *etcd.LockOptions) (*etcd.Lock, error){client.Lock, client.LockShared} {
		wantName("client_lock", try(lock(ctx, "job", nil)))
		wantName("client_try_lock", try(lock(ctx, "job", &etcd.LockOptions{NoWait: true})))
	}
	wantName("lock_acquire", try(session.Lock(ctx, "job", "")))
	wantName("lock_acquire", try(session.LockShared(ctx, "job", "")))
	wantName("lock_try", try(session.TryLock(ctx, "job", "")))
	wantName("lock_try", try(session.TryLockShared(ctx, "job", "")))
}
