package etcd_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestAWatchMissesNothing(t *testing.T) {
	client, dir, ctx := testClient(t), testKey(t), testContext(t)
	begin := must[*etcd.Response](t)(client.Set(ctx, dir+"/begin", "", nil))
	ctx, cancel := context.WithCancel(ctx)
	events, err := client.Watch(ctx, dir, &etcd.WatcherOptions{AfterIndex: begin.Index, Recursive: true})
	if err != nil {
		t.Fatal(err)
	}
	const count = 200
	for i := range count {
		must[*etcd.Response](t)(client.Set(ctx, fmt.Sprintf("%s/%d", dir, i), fmt.Sprint(i), nil))
	}
	for i := range count {
		event := <-events
		if event.Err != nil || event.Node.Value != fmt.Sprint(i) {
			t.Fatalf("event %d: %+v", i, event)
		}
	}
	cancel()
	for range events { // it closes
	}
}

func TestAContextThatEndsLosesNoEvent(t *testing.T) {
	client, key, ctx := testClient(t), testKey(t), testContext(t)
	watcher, err := client.Watcher(key, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer watcher.Stop()
	soon, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	if _, err := watcher.Next(soon); !errors.Is(err, context.DeadlineExceeded) || !os.IsTimeout(err) {
		t.Fatalf("no deadline: %v", err)
	}
	must[*etcd.Response](t)(client.Set(ctx, key, "1", nil))
	if event := must[*etcd.Response](t)(watcher.Next(ctx)); event.Action != "set" || event.Node.Value != "1" {
		t.Errorf("%+v", event)
	}
}

func TestASlowReaderHoldsBackNoOther(t *testing.T) {
	client, key, ctx := testClient(t), testKey(t), testContext(t)
	begin := must[*etcd.Response](t)(client.Set(ctx, key, "begin", nil))
	options := &etcd.WatcherOptions{AfterIndex: begin.Index}
	slow := must[*etcd.Watcher](t)(client.Watcher(key, options))
	defer slow.Stop()
	quick := must[*etcd.Watcher](t)(client.Watcher(key, options))
	defer quick.Stop()
	for _, watcher := range []*etcd.Watcher{quick, slow} {
		for i := range 20 {
			if watcher == quick {
				must[*etcd.Response](t)(client.Set(ctx, key, fmt.Sprint(i), nil))
			}
			if event := must[*etcd.Response](t)(watcher.Next(ctx)); event.Node.Value != fmt.Sprint(i) {
				t.Fatalf("event %d: %+v", i, event.Node)
			}
		}
	}
}

func TestStopWakesTheReader(t *testing.T) {
	client, key := testClient(t), testKey(t)
	watcher := must[*etcd.Watcher](t)(client.Watcher(key, nil))
	result := make(chan error)
	go func() {
		_, err := watcher.Next(context.Background())
		result <- err
	}()
	watcher.Stop()
	watcher.Stop()
	if err := <-result; !errors.Is(err, etcd.ErrClosed) {
		t.Errorf("it ended with %v", err)
	}
}

func TestClosingTheClientEndsItsWatches(t *testing.T) {
	client, key := testClient(t), testKey(t)
	watcher := must[*etcd.Watcher](t)(client.Watcher(key, nil))
	if err := client.Close(); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := watcher.Next(testContext(t)); !errors.Is(err, etcd.ErrClosed) {
			t.Errorf("it ended with %v", err)
		}
	}
	watcher.Stop()
}

func TestGoroutinesShareTheEventsOfAWatcher(t *testing.T) {
	client, key, ctx := testClient(t), testKey(t), testContext(t)
	watcher := try(client.Watcher(key, &etcd.WatcherOptions{AfterIndex: try(client.Set(ctx, key, "begin", nil)).ok(t).Index})).ok(t)
	defer watcher.Stop()
	const count = 20
	events := make(chan attempt[*etcd.Response], count)
	for range count {
		go func() { events <- try(watcher.Next(ctx)) }()
	}
	seen := map[string]bool{}
	for i := range count {
		try(client.Set(ctx, key, fmt.Sprint(i), nil)).ok(t)
		seen[receive[attempt[*etcd.Response]](t, events).ok(t).Node.Value] = true
	}
	wantEqual(t, len(seen), count)
}

// A context whose timer is slower than the library's.
type lateContext struct{ context.Context }

func (late lateContext) Deadline() (time.Time, bool) {
	deadline, _ := late.Context.Deadline()
	return deadline.Add(-100 * time.Millisecond), true
}

// A context whose clock still shows time left when the library's deadline has passed, as Go's coarse one does on Windows.
type laggingContext struct{ context.Context }

func (laggingContext) Deadline() (time.Time, bool) {
	return time.Now().Add(40 * time.Millisecond), true
}

func TestTheDeadlineOfAWatchIsNoEvent(t *testing.T) {
	ctx, cancel := context.WithTimeout(testContext(t), 150*time.Millisecond)
	defer cancel()
	for event := range must[<-chan etcd.Event](t)(testClient(t).Watch(lateContext{ctx}, testKey(t), nil)) {
		t.Fatal(event)
	}
}

func TestACallThatEndsAtItsDeadlineReturnsWhenItsContextHasEnded(t *testing.T) {
	url, _ := silentServer(t)
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 3})
	watcher := try(client.Watcher("/a", nil)).ok(t)
	defer watcher.Stop()
	for name, call := range map[string]func(context.Context) error{
		"Next": func(ctx context.Context) error { return try(watcher.Next(ctx)).err },
		"Get":  func(ctx context.Context) error { return try(client.KV().Get(ctx, "a")).err },
	} {
		ctx, cancel := context.WithTimeout(testContext(t), 300*time.Millisecond)
		err := call(laggingContext{ctx})
		if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() == nil {
			t.Errorf("%s has returned %v, and its context has the error %v", name, err, ctx.Err())
		}
		cancel()
	}
}

func TestV3AWatchOfTheKeysAPIMissesNoWriteOfAnotherClient(t *testing.T) {
	writer, dir, ctx := testClient(t), testKey(t), testContext(t)
	try(writer.Set(ctx, dir+"/before", "", nil)).ok(t)
	distant := clientOf(t, relay(t, 0, func() bool {
		time.Sleep(50 * time.Millisecond)
		return true
	}))
	events := try(distant.Keys().Watch(ctx, dir, &etcd.WatcherOptions{Recursive: true})).ok(t)
	try(writer.Set(ctx, dir+"/after", "", nil)).ok(t)
	event := receive(t, events)
	wantEqual(t, try(event.Response, event.Err).ok(t).Node.Key, dir+"/after")
}

func TestAWatchWaitsUntilEtcdIsInReach(t *testing.T) {
	var dropped atomic.Int32
	client, key, ctx := clientOf(t, relay(t, 0, func() bool { return dropped.Add(1) > 5 })), testKey(t), testContext(t)
	events := try(client.Keys().Watch(ctx, key, nil)).ok(t)
	try(testClient(t).Set(ctx, key, "1", nil)).ok(t)
	wantError(t, receive(t, events).Err, nil)
}

func TestAWatcherReportsAnOutageAsTransient(t *testing.T) {
	watcher := try(clientOf(t, relay(t, 0, func() bool { return false })).Watcher(testKey(t), nil)).ok(t)
	defer watcher.Stop()
	wantEqual(t, try(0, watcher.Ready(testContext(t))).fails(t, etcd.ErrCluster).Transient, true)
	wantEqual(t, try(watcher.Next(testContext(t))).fails(t, etcd.ErrCluster).Transient, true)
}

func TestAWatchReportsAWrongCertificate(t *testing.T) {
	client, ctx := clientOf(t, untrustedServer(t)), testContext(t)
	wantEqual(t, try(client.Keys().Watch(ctx, "/a", nil)).fails(t, etcd.ErrCluster).Transient, false)
	wantAdviceIn(t, receive(t, client.KV().Watch(ctx, "a")).Err(), "Config.CAFile")
	watcher := try(client.KV().Watcher("a")).ok(t)
	defer watcher.Stop()
	for _, err := range watcher.All(ctx) {
		wantError(t, err, etcd.ErrCluster)
	}
}
