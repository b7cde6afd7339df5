package etcd_test

import (
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestKeysHasTheCallsOfTheClient(t *testing.T) {
	client, dir, ctx := testClient(t), testKey(t), testContext(t)
	keys, key := client.Keys(), dir+"/a"
	created := try(keys.Create(ctx, key, "1")).ok(t)
	since := &etcd.WatcherOptions{AfterIndex: created.Node.ModifiedIndex}
	wantEqual(t, try(keys.Update(ctx, key, "2")).ok(t).Action, "update")
	wantEqual(t, try(keys.Set(ctx, key, "3", &etcd.SetOptions{PrevValue: "2"})).ok(t).Action, "compareAndSwap")
	wantEqual(t, try(client.Get(ctx, key, nil)).ok(t).Node.Value, "3")
	wantError(t, keys.KeepAlive(ctx, key, "other", time.Minute), etcd.CompareFailed)
	try(keys.Delete(ctx, key, nil)).ok(t)
	try(keys.CreateInOrder(ctx, dir, "4", nil)).ok(t)
	wantEqual(t, try(keys.Get(ctx, dir, nil)).ok(t).Node.Nodes[0].Value, "4")

	watcher := try(keys.Watcher(key, since)).ok(t)
	defer watcher.Stop()
	wantEqual(t, try(watcher.Next(ctx)).ok(t).Node.Value, "2")
	wantEqual(t, receive(t, try(keys.Watch(ctx, key, since)).ok(t)).Node.Value, "2")
}
