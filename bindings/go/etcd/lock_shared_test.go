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
		try(client.Lock(ctx, "job", &etcd.LockOptions{Value: "oldest", Shared: true})).ok(t),
		try(client.Lock(ctx, "job", &etcd.LockOptions{NoWait: true, Shared: true})).ok(t),
		try(session.LockShared(ctx, "job", "")).ok(t),
		try(session.TryLockShared(ctx, "job", "")).ok(t),
	} {
		wantError(t, reader.Err(), nil)
	}
	wantEqual(t, string(try(client.Holder(ctx, "job")).ok(t).Value), "oldest")
	try(client.Lock(ctx, "job", &etcd.LockOptions{NoWait: true})).fails(t, etcd.ErrLocked)
	try(session.TryLock(ctx, "job", "")).fails(t, etcd.ErrLocked)
}

func TestV3AWriterWaitsForReadersAndHoldsBackALaterOne(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	session := try(client.NewSession(ctx, 0)).ok(t)
	readers := []*etcd.Lock{try(session.LockShared(ctx, "job", "")).ok(t), try(session.LockShared(ctx, "job", "")).ok(t)}
	writer := make(chan attempt[*etcd.Lock], 1)
	go func() { writer <- try(client.Lock(ctx, "job", &etcd.LockOptions{Value: "writer"})) }()
	eventually(t, "the writer waits", func() bool { return countKeys(t, client) == 3 })
	wantEqual(t, string(try(session.TryLockShared(ctx, "job", "")).fails(t, etcd.ErrLocked).Kv.Value), "writer")
	later := inBackground(func() error { return try(session.LockShared(ctx, "job", "")).err })
	eventually(t, "the later reader waits", func() bool { return countKeys(t, client) == 4 })
	try(client.Lock(ctx, "job", &etcd.LockOptions{NoWait: true, Shared: true})).fails(t, etcd.ErrLocked)
	for _, reader := range readers {
		wantEqual(t, len(writer), 0)
		wantError(t, reader.Unlock(ctx), nil)
	}
	lock := receive(t, writer).ok(t)
	wantEqual(t, len(later), 0)
	wantError(t, lock.Unlock(ctx), nil)
	wantError(t, receive(t, later), nil)
}

func TestV3TheWritesOfEachReaderAreFenced(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv, shared := client.KV(), &etcd.LockOptions{Shared: true}
	kept := try(client.Lock(ctx, "job", shared)).ok(t)
	err := client.WithLock(ctx, "job", shared, func(held context.Context, lost *etcd.Lock) error {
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
	for _, shared := range []bool{false, true} {
		wantName("client_lock", try(client.Lock(ctx, "job", &etcd.LockOptions{Shared: shared})))
		wantName("client_try_lock", try(client.Lock(ctx, "job", &etcd.LockOptions{NoWait: true, Shared: shared})))
	}
	wantName("lock_acquire", try(session.Lock(ctx, "job", "")))
	wantName("lock_acquire", try(session.LockShared(ctx, "job", "")))
	wantName("lock_try", try(session.TryLock(ctx, "job", "")))
	wantName("lock_try", try(session.TryLockShared(ctx, "job", "")))
}
