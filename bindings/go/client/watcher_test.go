package client

import (
	"bytes"
	"context"
	"io"
	"net/http"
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
		check(t, keys.(*keysAPI).client.cluster().native.SetHeader("x-read", want)) // It ends the lingering watch.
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
	ctx, keys := testContext(t), keysAt(t, etcdtest.Start(t).Endpoint(), 3)
	w := keys.Watcher("/key", &WatcherOptions{AfterIndex: set(t, keys, "/key")})
	for _, wantsWatch := range []bool{false, true, true} {
		set(t, keys, "/key")
		_, err := w.Next(ctx)
		check(t, err)
		if hasWatch := w.(*watcher).watch != nil; hasWatch != wantsWatch {
			t.Fatalf("it has a watch: %t, want %t", hasWatch, wantsWatch)
		}
	}
}

func hasWatches(t *testing.T, endpoint string) bool {
	response, err := http.Get(endpoint + "/metrics")
	check(t, err)
	defer response.Body.Close()
	metrics, err := io.ReadAll(response.Body)
	check(t, err)
	return !bytes.Contains(metrics, []byte("\netcd_debugging_mvcc_watcher_total 0\n"))
}

func TestTheWatchOfAFirstNextClosesByItselfAndMissesNothing(t *testing.T) {
	endpoint := etcdtest.Start(t).Endpoint()
	ctx, keys := testContext(t), keysAt(t, endpoint, 3)
	index := set(t, keys, "/key")
	var watchers []Watcher
	for _, afterIndex := range []uint64{index - 1, index, 0} {
		w := keys.Watcher("/key", &WatcherOptions{AfterIndex: afterIndex})
		patience := time.Second
		if afterIndex == index-1 {
			patience = time.Minute
		}
		limited, cancel := context.WithTimeout(ctx, patience)
		if _, err := w.Next(limited); err != context.DeadlineExceeded {
			check(t, err)
		}
		cancel()
		watchers = append(watchers, w)
	}
	for hasWatches(t, endpoint) {
		check(t, ctx.Err())
		time.Sleep(100 * time.Millisecond)
	}
	later := set(t, keys, "/key")
	for i, w := range watchers {
		event, err := w.Next(ctx)
		check(t, err)
		if event.Node.ModifiedIndex != later {
			t.Errorf("watcher %d has the event %d, want %d", i, event.Node.ModifiedIndex, later)
		}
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
