package etcd_test

import (
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestV3MarksTheTTLOfARevokedLeaseAsGuessed(t *testing.T) {
	config := v3Config(t)
	config.Namespace = ""
	writer := clientWith(t, config)
	ctx := testContext(t)
	key := testKey(t)

	lasting := try(writer.Set(ctx, key, "lasting", nil)).ok(t)
	wantEqual(t, lasting.Node.TTLIsGuessed(), false)
	leased := try(writer.Set(ctx, key, "leased", &etcd.SetOptions{TTL: time.Hour})).ok(t)
	wantEqual(t, leased.Node.TTLIsGuessed(), false)
	unasked := try(clientWith(t, config).Get(ctx, key, &etcd.GetOptions{NoTTLs: true})).ok(t)
	wantEqual(t, unasked.Node.TTLIsGuessed(), true)
	stored := try(writer.KV().Get(ctx, key)).ok(t)
	wantError(t, writer.Revoke(ctx, stored.Kvs[0].Lease), nil)

	eventFor := func(reader *etcd.Client) etcd.Node {
		watcher := try(reader.Watcher(key, &etcd.WatcherOptions{AfterIndex: lasting.Index})).ok(t)
		defer watcher.Stop()
		return *try(watcher.Next(ctx)).ok(t).Node
	}
	unknown := eventFor(clientWith(t, config))
	wantEqual(t, unknown.TTLIsGuessed(), true)
	wantEqual(t, unknown.Expiration.IsZero(), true)

	// Only the writer has heard the TTL.
	guessed := eventFor(writer)
	wantEqual(t, guessed.TTLIsGuessed(), true)
	wantEqual(t, guessed.TTL, time.Hour)
}
