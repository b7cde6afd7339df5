package client

import (
	"context"
	"net/http"
	"os"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"example.org/etcd/etcdtest"
)

func descriptors(t *testing.T) int {
	open, err := os.ReadDir("/proc/self/fd")
	check(t, err)
	return len(open)
}

func awaitDescriptors(t *testing.T, most int, meanwhile func()) {
	t.Helper()
	for ctx := testContext(t); descriptors(t) > most; time.Sleep(10 * time.Millisecond) {
		if ctx.Err() != nil {
			t.Fatalf("%d descriptors are open, want at most %d", descriptors(t), most)
		}
		meanwhile()
	}
}

func TestAWatcherForEachEventExhaustsNothing(t *testing.T) {
	endpoint := etcdtest.Start(t).Endpoint()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	before := descriptors(t)
	keys := keysAt(t, endpoint, 3)
	index := set(t, keys, "/key")
	for i := 0; i < 200; i++ {
		// Most of them give up, because etcd takes 100 ms to deliver an event of the past.
		wait := time.Millisecond
		if i%50 == 0 {
			wait = time.Minute
		}
		ctx, cancel := context.WithTimeout(context.Background(), wait)
		if _, err := keys.Watcher("/key", &WatcherOptions{AfterIndex: index - 1}).Next(ctx); err != context.DeadlineExceeded {
			check(t, err)
		}
		cancel()
	}
	awaitDescriptors(t, before+100, func() {})
	awaitDescriptors(t, before, runtime.GC)
}

func TestAClientForEachCallExhaustsNothing(t *testing.T) {
	endpoint := etcdtest.Start(t).Endpoint()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	before, each := descriptors(t), 0
	const clients = 8 * clientsBetweenCollections
	for i := 0; i < clients; i++ {
		c, err := New(Config{Endpoints: []string{endpoint}, Transport: &http.Transport{}})
		check(t, err)
		_, err = c.GetVersion(testContext(t))
		check(t, err)
		if i == clientsBetweenCollections/2 {
			each = (descriptors(t) - before) / i
		}
	}
	awaitDescriptors(t, before+each*clients/2, func() {})
	awaitDescriptors(t, before, runtime.GC)
}
