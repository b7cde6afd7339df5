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

func TestATakeoverInsideATransactionLosesNothing(t *testing.T) {
	ctx, keys := testContext(t), keysAt(t, etcdtest.Start(t).Endpoint(), 3)
	start := set(t, keys, "/start")
	after := func(index uint64) Watcher {
		return keys.Watcher("/d", &WatcherOptions{AfterIndex: index, Recursive: true})
	}
	want := func(w Watcher, names ...string) {
		t.Helper()
		for _, name := range names {
			event, err := w.Next(ctx)
			check(t, err)
			if event.Node.Key != name {
				t.Fatalf("got %s, want %s", event.Node.Key, name)
			}
		}
	}
	kv := keys.(*keysAPI).client.cluster().native.KV()
	_, err := kv.Txn(ctx).Then(etcd.OpPut("/d/a", ""), etcd.OpPut("/d/b", "")).Commit()
	check(t, err)
	_, err = kv.Txn(ctx).Then(etcd.OpPut("/d/c", "")).Commit()
	check(t, err)
	first := after(start)
	want(first, "/d/a")
	want(after(start), "/d/a", "/d/b", "/d/c")
	want(after(start+1), "/d/c")
	want(first, "/d/b", "/d/c")
}

func TestASuccessorInheritsNoError(t *testing.T) {
	keys := keysAt(t, etcdtest.Start(t).Endpoint(), 3)
	first, _ := set(t, keys, "/key"), set(t, keys, "/key")
	native := keys.(*keysAPI).client.cluster().native
	broken, err := native.Watcher("/key", nil)
	check(t, err)
	broken.Stop()
	idleWatches.put(broken, offer{subject: subject{native, "/key", false}, first: first, last: first})
	_, err = keys.Watcher("/key", &WatcherOptions{AfterIndex: first}).Next(testContext(t))
	check(t, err)
}
