package client

import (
	"context"
	"runtime"
	"testing"
	"time"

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
	idleWatches.put(broken, offer{subject: subject{native: native, key: "/key"}, first: first, last: first})
	_, err = keys.Watcher("/key", &WatcherOptions{AfterIndex: first}).Next(testContext(t))
	check(t, err)
}

func TestAnEventFromTheHistoryKeepsItsIndex(t *testing.T) {
	endpoint := etcdtest.Start(t).Endpoint()
	keys, writer := keysAt(t, endpoint, 3), keysAt(t, endpoint, 3)
	position := set(t, keys, "/key")
	for _, watch := range []string{"new", "open"} {
		for _, want := range []uint64{set(t, writer, "/key"), set(t, writer, "/key"), set(t, writer, "/key")} {
			event, err := keys.Watcher("/key", &WatcherOptions{AfterIndex: position}).Next(testContext(t))
			check(t, err)
			if position = event.Index; position != want {
				t.Fatalf("on the %s watch, the event %d has the index %d", watch, want, position)
			}
		}
	}
}

func TestALongLivedWatcherKeepsItsWatch(t *testing.T) {
	keys := keysAt(t, etcdtest.Start(t).Endpoint(), 3)
	for _, endsInTimeout := range []bool{false, true} {
		w := keys.Watcher("/key", &WatcherOptions{AfterIndex: set(t, keys, "/key")}).(*watcher)
		for i := 0; i < 2; i++ {
			set(t, keys, "/key")
			_, err := w.Next(testContext(t))
			check(t, err)
		}
		if endsInTimeout {
			ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
			w.Next(ctx)
			cancel()
		}
		set(t, keys, "/key")
		_, err := keys.Watcher("/key", &WatcherOptions{AfterIndex: w.afterIndex}).Next(testContext(t))
		check(t, err)
		if watch := idleWatches.take(w.ticket); watch != nil {
			watch.Stop()
		} else {
			t.Error("the watch was taken; after a timeout:", endsInTimeout)
		}
		runtime.KeepAlive(w)
	}
}

func TestANewWatcherUsesTheNewEndpoints(t *testing.T) {
	before, after := etcdtest.Start(t).Endpoint(), etcdtest.Start(t).Endpoint()
	ctx, keys := testContext(t), keysAt(t, before, 3)
	var index uint64
	for _, endpoint := range []string{before, after} {
		writer := keysAt(t, endpoint, 0) // With equal settings, SetEndpoints would replace the client of the library.
		index = set(t, writer, "/key")
		_, err := writer.Set(ctx, "/key", endpoint, nil)
		check(t, err)
	}
	_, err := keys.Watcher("/key", &WatcherOptions{AfterIndex: index - 1}).Next(ctx)
	check(t, err)
	check(t, keys.(*keysAPI).client.SetEndpoints([]string{after}))
	event, err := keys.Watcher("/key", &WatcherOptions{AfterIndex: index}).Next(ctx)
	check(t, err)
	if event.Node.Value != after {
		t.Errorf("the event is from %s, want %s", event.Node.Value, after)
	}
}
