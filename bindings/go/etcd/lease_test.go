package etcd_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestV3ALeaseWithAChosenID(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	id := etcd.LeaseID(time.Now().UnixNano())
	wantEqual(t, try(client.GrantWithID(ctx, time.Hour, id)).ok(t).ID, id)
	wantEqual(t, try(client.KeepAliveOnce(ctx, id)).ok(t).TTL, time.Hour)
	wantEqual(t, slices.Contains(try(client.Leases(ctx)).ok(t), id), true)
	wantError(t, client.Revoke(ctx, id), nil)
	try(client.TimeToLive(ctx, id, false)).fails(t, etcd.LeaseNotFound)
	try(client.Grant(ctx, 60)).fails(t, etcd.ErrInvalidArgument)
}

func TestV3ADetachedSessionIsResumedWithItsLock(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	session := try(client.NewSession(ctx, time.Hour)).ok(t)
	lock := try(session.Lock(ctx, "job", "")).ok(t)
	wantEqual(t, session.Left() > time.Minute, true)
	wantError(t, session.Detach(), nil)
	wantError(t, lock.Err(), etcd.ErrClosed)
	receive(t, session.Done())
	resumed := try(client.ResumeSession(ctx, session.Lease())).ok(t)
	wantEqual(t, try(resumed.TryLock(ctx, "job", "")).ok(t).Revision(), lock.Revision())
}

func TestV3ARegistrationChangesItsValue(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	registration := try(client.Register("service", "old", 0)).ok(t)
	wantError(t, registration.SetValue("new"), nil)
	wantError(t, registration.Wait(ctx), nil)
	wantEqual(t, string(try(client.KV().Get(ctx, "service")).ok(t).Kvs[0].Value), "new")
	wantError(t, registration.Close(ctx), nil)
	wantError(t, registration.Close(ctx), etcd.ErrClosed)
	wantError(t, registration.SetValue("late"), etcd.ErrClosed)
}

func TestV3KeepKeyAliveRefreshesUntilItIsCancelled(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	key := testKey(t)
	try(client.Set(ctx, key, "mine", &etcd.SetOptions{TTL: time.Minute})).ok(t)
	wantError(t, client.KeepKeyAlive(ctx, key, "other", time.Hour), etcd.CompareFailed)
	keeping, cancel := context.WithCancel(ctx)
	result := inBackground(func() error { return client.KeepKeyAlive(keeping, key, "", time.Hour) })
	eventually(t, "the TTL rises", func() bool { return try(client.Get(ctx, key, nil)).ok(t).Node.TTL > 2*time.Minute })
	cancel()
	wantError(t, receive(t, result), context.Canceled)
}
