package etcd_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"sync"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestManyGoroutinesShareAClient(t *testing.T) {
	client, dir, ctx := testClient(t), testKey(t), testContext(t)
	var group sync.WaitGroup
	for i := range 100 {
		group.Add(1)
		go func(key, value string) {
			defer group.Done()
			if _, err := client.Set(ctx, key, value, nil); err != nil {
				t.Error(err)
			}
			if got, err := client.Get(ctx, key, nil); err != nil || got.Node.Value != value {
				t.Errorf("%s: %+v, %v", key, got, err)
			}
		}(fmt.Sprintf("%s/%d", dir, i), fmt.Sprint(i))
	}
	group.Wait()
}

func TestACallThatWaitsTakesNoThread(t *testing.T) {
	url, connections := silentServer(t)
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2})
	ctx, cancel := context.WithCancel(context.Background())
	threads := func() int { return pprof.Lookup("threadcreate").Count() }
	before := threads()
	var group sync.WaitGroup
	for range 50 {
		group.Go(func() {
			client.Get(ctx, "/a", nil)
		})
	}
	for range 50 {
		<-connections // so that all of them wait
	}
	if more := threads() - before; more > 20 {
		t.Errorf("50 calls that wait have made %d threads", more)
	}
	cancel()
	group.Wait()
}

func TestCloseEndsTheCallsInFlight(t *testing.T) {
	url, connections := silentServer(t)
	client := clientOf(t, url)
	result := make(chan error)
	go func() {
		_, err := client.Get(context.Background(), "/a", nil)
		result <- err
	}()
	<-connections
	if err := client.Close(); err != nil {
		t.Error(err)
	}
	if err := <-result; !errors.Is(err, etcd.ErrClosed) {
		t.Errorf("the call ended with %v", err)
	}
	if _, err := client.Get(context.Background(), "/a", nil); !errors.Is(err, etcd.ErrClosed) {
		t.Errorf("a later call ended with %v", err)
	}
	if err := client.Close(); err != nil {
		t.Errorf("the second time: %v", err)
	}
}

// A client has a goroutine, which ends with it.
func TestAForgottenClientIsClosed(t *testing.T) {
	before := runtime.NumGoroutine()
	func() {
		if _, err := etcd.New(etcd.Config{}); err != nil {
			t.Fatal(err)
		}
	}()
	eventually(t, "the garbage collector has closed the client", func() bool {
		runtime.GC()
		return runtime.NumGoroutine() <= before
	})
}

// Over v2 a watch has a connection, which begins without a Next, and ends with the watch.
func TestAForgottenWatcherIsStopped(t *testing.T) {
	url, connections := silentServer(t)
	patient := &etcd.WatcherOptions{IdleTimeout: time.Hour}
	watcher := try(clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2}).Watcher("/a", patient)).ok(t)
	connection := receive(t, connections)
	defer connection.Close()
	// A connection that has carried no request yet would outlive the watch, and wait for the next call.
	try(connection.Read(make([]byte, 1))).ok(t)
	runtime.KeepAlive(watcher)
	hasEnded := inBackground(func() error { return try(io.Copy(io.Discard, connection)).err })
	eventually(t, "the garbage collector has stopped the watch", func() bool {
		runtime.GC()
		return len(hasEnded) > 0
	})
}

// Go's own copies are garbage; what the library has allocated for them would stay if it were not freed.
func TestWhatTheLibraryGivesIsFreed(t *testing.T) {
	client, key, ctx := testClient(t), testKey(t), testContext(t)
	value := make([]byte, 100<<10)
	for i := range value {
		value[i] = 'x'
	}
	must[*etcd.Response](t)(client.Set(ctx, key, string(value), nil))
	// What is never freed makes every round grow; Go's own heap, some of them.
	const rounds, count, limit = 4, 300, 15 << 20 // of 30 MB in each
	var grown []int
	for i := range rounds {
		before := residentBytes(t)
		for range count {
			must[*etcd.Response](t)(client.Get(ctx, key, nil))
			// The cause has the whole value.
			if _, err := client.Set(ctx, key, "", &etcd.SetOptions{PrevValue: "other"}); !errors.Is(err, etcd.CompareFailed) {
				t.Fatal(err)
			}
		}
		debug.FreeOSMemory()
		grown = append(grown, residentBytes(t)-before)
		if grown[i] < limit {
			return
		}
	}
	t.Errorf("bytes in each round: %d", grown)
}
