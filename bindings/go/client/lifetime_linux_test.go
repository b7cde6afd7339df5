package client

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"example.org/etcd/etcdtest"
)

// The garbage of other tests would spoil the counts. In the new process, this returns false.
func ranInNewProcess(t *testing.T) bool {
	const marker = "CLIENT_TEST_RUNS_ALONE"
	if os.Getenv(marker) != "" {
		return false
	}
	command := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	command.Env = append(os.Environ(), marker+"=1")
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, output)
	}
	return true
}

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
	if ranInNewProcess(t) {
		return
	}
	endpoint := etcdtest.Start(t).Endpoint()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	before := descriptors(t)
	keys := keysAt(t, endpoint, 3)
	index := set(t, keys, "/key")
	for i := range 200 {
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
	if ranInNewProcess(t) {
		return
	}
	endpoint := etcdtest.Start(t).Endpoint()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	before, each := descriptors(t), 0
	const clients = 8 * clientsBetweenCollections
	for i := range clients {
		c, err := New(Config{Endpoints: []string{endpoint}, Transport: &http.Transport{}})
		check(t, err)
		_, err = c.GetVersion(testContext(t))
		check(t, err)
		if i == clientsBetweenCollections/2 {
			each = (descriptors(t) - before) / i
		}
	}
	awaitDescriptors(t, before+each*clients*3/4, func() {})
	awaitDescriptors(t, before, runtime.GC)
}

func TestSharedConnectionsEndWithTheirLastClient(t *testing.T) {
	if ranInNewProcess(t) {
		return
	}
	endpoint := etcdtest.Start(t).Endpoint()
	before := descriptors(t)
	for range 5 {
		set(t, keysAt(t, endpoint, 0), "/key")
	}
	check(t, keysAt(t, endpoint, 0).(*keysAPI).client.Sync(testContext(t)))
	awaitDescriptors(t, before, runtime.GC)
}

func TestAClientForEachWatcherExhaustsNothing(t *testing.T) {
	if ranInNewProcess(t) {
		return
	}
	endpoint := etcdtest.Start(t).Endpoint()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	before, each := descriptors(t), 0
	lasting := keysAt(t, endpoint, 3)
	index := set(t, lasting, "/key")
	const clients = 8 * clientsBetweenCollections
	const measured = clientsBetweenCollections / 2
	for i := 1; i <= clients; i++ {
		// Most of them give up, because etcd takes 100 ms to deliver an event of the past.
		wait := 5 * time.Millisecond
		if i <= measured {
			wait = time.Minute
		}
		ctx, cancel := context.WithTimeout(context.Background(), wait)
		if _, err := keysAt(t, endpoint, 3).Watcher("/key", &WatcherOptions{AfterIndex: index - 1}).Next(ctx); err != context.DeadlineExceeded {
			check(t, err)
		}
		cancel()
		if i == measured {
			each = (descriptors(t) - before) / i
		}
	}
	awaitDescriptors(t, before+each*clients*3/4, func() {})
	runtime.KeepAlive(lasting)
	awaitDescriptors(t, before, runtime.GC)
}
