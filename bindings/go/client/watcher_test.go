package client

import (
	"runtime"
	"testing"

	"example.org/etcd/etcd"
	"example.org/etcd/etcdtest"
)

func TestAStoppedWatchResumesInsideATransaction(t *testing.T) {
	ctx, keys := testContext(t), keysAt(t, etcdtest.Start(t).Endpoint(), 3)
	w := keys.Watcher("/d", &WatcherOptions{AfterIndex: set(t, keys, "/start"), Recursive: true})
	kv := keys.(*keysAPI).client.cluster().native.KV()
	_, err := kv.Txn(ctx).Then(etcd.OpPut("/d/a", ""), etcd.OpPut("/d/b", ""), etcd.OpPut("/d/c", "")).Commit()
	check(t, err)
	set(t, keys, "/d/d")
	for _, want := range []string{"/d/a", "/d/b", "/d/c", "/d/d"} {
		event, err := w.Next(ctx)
		check(t, err)
		if event.Node.Key != want {
			t.Fatalf("got %s, want %s", event.Node.Key, want)
		}
		idleWatches.take(w.(*watcher).ticket).Stop()
		runtime.KeepAlive(w)
	}
}
