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

func TestAnEmptyConditionWritesNothing(t *testing.T) {
	keys, key, ctx := testClient(t).Keys(), testKey(t), testContext(t)
	node := try(keys.Set(ctx, key, "", nil)).ok(t).Node
	for _, value := range []any{node.Value, 1, []byte(nil)} {
		try(keys.Set(ctx, key, "new", &etcd.SetOptions{PrevValue: value})).fails(t, etcd.ErrInvalidArgument)
		try(keys.Delete(ctx, key, &etcd.DeleteOptions{PrevValue: value})).fails(t, etcd.ErrInvalidArgument)
	}
	for _, index := range []any{uint64(0), 0, -1, "1"} {
		try(keys.Set(ctx, key, "new", &etcd.SetOptions{PrevIndex: index})).fails(t, etcd.ErrInvalidArgument)
		try(keys.Delete(ctx, key, &etcd.DeleteOptions{PrevIndex: index})).fails(t, etcd.ErrInvalidArgument)
	}
	try(keys.Set(ctx, key, "new", &etcd.SetOptions{PrevIndex: 1})).fails(t, etcd.CompareFailed)
	wantEqual(t, try(keys.Set(ctx, key, "new", &etcd.SetOptions{PrevIndex: node.ModifiedIndex})).ok(t).Action, "compareAndSwap")
}

func TestAGetIsLocalOnlyOnRequest(t *testing.T) {
	for _, test := range []struct {
		localReads bool
		options    *etcd.GetOptions
		quorum     string
	}{
		{false, nil, "true"},
		{false, &etcd.GetOptions{Recursive: true}, "true"},
		{false, &etcd.GetOptions{Local: true}, "false"},
		{true, &etcd.GetOptions{Recursive: true}, "false"},
		{true, &etcd.GetOptions{Quorum: true}, "true"},
	} {
		url, requests := recordingServer(t)
		client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2, LocalReads: test.localReads})
		try(client.Get(testContext(t), "/a", test.options)).ok(t)
		request := receive(t, requests)
		for request.URL.Path != "/v2/keys/a" {
			request = receive(t, requests)
		}
		wantEqual(t, request.FormValue("quorum"), test.quorum)
	}
	try(testClient(t).Get(testContext(t), "/a", &etcd.GetOptions{Quorum: true, Local: true})).fails(t, etcd.ErrInvalidArgument)
}
