package etcd_test

import (
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestV3ExpiresADirectoryWithItsKeys(t *testing.T) {
	client, ctx, directory := v3Client(t), testContext(t), testKey(t)
	made := try(client.Set(ctx, directory, "", &etcd.SetOptions{Dir: true, TTL: time.Hour})).ok(t)
	wantEqual(t, made.Node.TTL.Round(time.Hour), time.Hour)
	child := try(client.Set(ctx, directory+"/child", "plain", nil)).ok(t)
	wantEqual(t, child.Node.TTL, time.Duration(0))

	refresh := func(ttl time.Duration) *etcd.Response {
		return try(client.Set(ctx, directory, "", &etcd.SetOptions{PrevExist: etcd.PrevDoes, Refresh: true, TTL: ttl})).ok(t)
	}
	wantEqual(t, refresh(time.Hour).Node.TTL.Round(time.Hour), time.Hour)
	shortened := refresh(time.Second)
	watcher := try(client.Watcher(directory, &etcd.WatcherOptions{AfterIndex: shortened.Index, Recursive: true})).ok(t)
	defer watcher.Stop()
	event := try(watcher.Next(ctx)).ok(t)
	wantEqual(t, string(event.Action), "expire")
	wantEqual(t, event.Node.Key, directory)
	try(client.Get(ctx, child.Node.Key, nil)).fails(t, etcd.KeyNotFound)
}
