package etcd_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	v2 "example.org/etcd/client"
	"example.org/etcd/etcd"
)

const (
	manyGoroutines  = 20000
	mostThreads     = 50
	mostDescriptors = 100
)

// The goroutines for one kind of wait. A thread or a descriptor for each shows with few, and many take minutes.
func crowdSize() int {
	if os.Getenv("ETCD_TEST_FULL_CROWD") != "" {
		return manyGoroutines
	}
	return 500
}

type wait func(context.Context) error

// A kind of wait prepares what all its goroutines share.
type waitKind func(t *testing.T, config etcd.Config) wait

func onClient(call func(context.Context, *etcd.Client) error) waitKind {
	return func(t *testing.T, config etcd.Config) wait {
		client := clientWith(t, config)
		return func(ctx context.Context) error { return call(ctx, client) }
	}
}

func onMirror(call func(context.Context, *etcd.Mirror) error) waitKind {
	return func(t *testing.T, config etcd.Config) wait {
		mirror := try(clientWith(t, config).Mirror("quiet")).ok(t)
		return func(ctx context.Context) error { return call(ctx, mirror) }
	}
}

func onLayer(call func(context.Context, v2.KeysAPI) error) waitKind {
	return func(t *testing.T, config etcd.Config) wait {
		client := try(v2.New(v2.Config{Endpoints: config.Endpoints, Adjust: func(settings *etcd.Config) { *settings = config }})).ok(t)
		return func(ctx context.Context) error { return call(ctx, v2.NewKeysAPI(client)) }
	}
}

func drain[T any](ctx context.Context, channel <-chan T, err error) error {
	if err != nil {
		return err
	}
	for range channel {
	}
	return ctx.Err()
}

func waitForLock(ctx context.Context, client *etcd.Client) error {
	return try(client.Lock(ctx, "held", nil)).err
}

// These wait whether or not etcd answers.
var longWaits = map[string]waitKind{
	"Lock":    onClient(waitForLock),
	"Observe": onClient(func(ctx context.Context, c *etcd.Client) error { return try(c.Observe(ctx, "free", nil)).err }),
	"KVWatch": onClient(func(ctx context.Context, c *etcd.Client) error { return drain(ctx, c.KV().Watch(ctx, "quiet"), nil) }),
	"KeysWatch": onClient(func(ctx context.Context, c *etcd.Client) error {
		events, err := c.Watch(ctx, "/quiet", nil)
		return drain(ctx, events, err)
	}),
	"LayerWatcher": onLayer(func(ctx context.Context, keys v2.KeysAPI) error {
		return try(keys.Watcher("/quiet", nil).Next(ctx)).err
	}),
	"MirrorWait": onMirror(func(ctx context.Context, m *etcd.Mirror) error { return m.Wait(ctx, 1<<62) }),
	"Gets": onClient(func(ctx context.Context, c *etcd.Client) (err error) {
		for err == nil {
			_, err = c.KV().Get(ctx, "a")
		}
		return err
	}),
	"MirrorChanged": onMirror(func(ctx context.Context, m *etcd.Mirror) (err error) {
		for revision := m.Revision(); err == nil; {
			revision, err = m.Changed(ctx, revision)
		}
		return err
	}),
}

// These wait only for a member that does not answer.
var requestWaits = map[string]waitKind{
	"LayerGet":   onLayer(func(ctx context.Context, keys v2.KeysAPI) error { return try(keys.Get(ctx, "/a", nil)).err }),
	"Update":     onClient(func(ctx context.Context, c *etcd.Client) error { return try(c.KV().Update(ctx, "a", increment)).err }),
	"MirrorSync": onMirror(func(ctx context.Context, m *etcd.Mirror) error { return m.Sync(ctx) }),
	"TryLock": onClient(func(ctx context.Context, c *etcd.Client) error {
		return try(c.Lock(ctx, "a", &etcd.LockOptions{NoWait: true})).err
	}),
	"Reachability": onClient(func(ctx context.Context, c *etcd.Client) error {
		changes, err := c.Reachability(ctx, time.Hour)
		return drain(ctx, changes, err)
	}),
	"RegistrationWait": func(t *testing.T, config etcd.Config) wait {
		return try(clientWith(t, config).Register("a", "", 0)).ok(t).Wait
	},
	"Hooked": func(t *testing.T, config etcd.Config) wait {
		config.Hook = func(context.Context, *etcd.Call) func() { return func() {} }
		return onClient(waitForLock)(t, config)
	},
	"Status": func(t *testing.T, config etcd.Config) wait {
		client := clientWith(t, config)
		return func(ctx context.Context) error { return try(client.Status(ctx, config.Endpoints[0])).err }
	},
	"SaveSnapshot": func(t *testing.T, config etcd.Config) wait {
		client := clientWith(t, config)
		path := tempPath(t, "snapshot")
		return func(ctx context.Context) error { return client.SaveSnapshot(ctx, config.Endpoints[0], path, nil) }
	},
	"DiscoverSRV": func(t *testing.T, _ etcd.Config) wait {
		server := try(net.ListenPacket("udp", "127.0.0.1:0")).ok(t)
		t.Cleanup(func() { server.Close() })
		return func(ctx context.Context) error {
			return try(etcd.DiscoverSRV(ctx, "example.org", "", server.LocalAddr().String())).err
		}
	},
}

// The kernel accepts its connections, so that they count only once among the descriptors.
func silentMember(t *testing.T) etcd.Config {
	listener := try(net.Listen("tcp", "127.0.0.1:0")).ok(t)
	t.Cleanup(func() { listener.Close() })
	return etcd.Config{Endpoints: []string{"http://" + listener.Addr().String()}, Protocol: 3, CloseTimeout: time.Millisecond}
}

func TestWaitsForASilentMemberTakeFewThreads(t *testing.T) {
	for _, kinds := range []map[string]waitKind{longWaits, requestWaits} {
		for name, kind := range kinds {
			runAlone(t, name, func(t *testing.T) { crowd(t, crowdSize(), kind(t, silentMember(t)), nil) })
		}
	}
	// Only so many pile up behind the library's brief locks.
	runAlone(t, "ManyOfSeveralKinds", func(t *testing.T) {
		config := silentMember(t)
		waits := []wait{longWaits["KVWatch"](t, config), longWaits["MirrorChanged"](t, config), requestWaits["Hooked"](t, config)}
		crowd(t, manyGoroutines, inRotation(waits), nil)
	})
}

func TestWaitsForAHealthyMemberTakeFewThreads(t *testing.T) {
	for name, kind := range longWaits {
		runAlone(t, name, func(t *testing.T) {
			config := v3Config(t)
			observer := clientWith(t, config)
			try(observer.Lock(testContext(t), "held", nil)).ok(t)
			isQueued := func() bool { return name != "Lock" || countKeys(t, observer) == int64(crowdSize()+1) }
			crowd(t, crowdSize(), kind(t, config), isQueued)
		})
	}
}

func inRotation(waits []wait) wait {
	var calls atomic.Int32
	return func(ctx context.Context) error { return waits[int(calls.Add(1))%len(waits)](ctx) }
}

// Runs a subtest in a new process, because Go keeps the threads of earlier tests. It also has one for each processor.
func runAlone(t *testing.T, name string, test func(*testing.T)) {
	const marker = "ETCD_TEST_RUNS_ALONE"
	t.Run(name, func(t *testing.T) {
		if os.Getenv(marker) != "" {
			test(t)
			return
		}
		t.Parallel()
		command := exec.Command(os.Args[0], "-test.v", "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$")
		command.Env = append(os.Environ(), marker+"=1", "GOMAXPROCS=4")
		output, err := command.CombinedOutput()
		_, figures, hasRun := strings.Cut(string(output), "at most: ")
		if err != nil || !hasRun {
			t.Fatalf("%v:\n%.3000s", err, output)
		}
		t.Log(strings.SplitN(figures, "\n", 2)[0])
	})
}

// A call asks for Done when it is about to wait.
type observedContext struct {
	context.Context
	once    sync.Once
	waiting *atomic.Int32
}

func (c *observedContext) Done() <-chan struct{} {
	c.once.Do(func() { c.waiting.Add(1) })
	return c.Context.Done()
}

// Lets goroutines wait until isSettled, which may be nil, and cancels them. It checks the process all the while.
func crowd(t *testing.T, count int, call wait, isSettled func() bool) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var waiting atomic.Int32
	results := make(chan error, count)
	for range count {
		go func() {
			observed := &observedContext{Context: ctx, waiting: &waiting}
			err := call(observed)
			for isOutage(err) && ctx.Err() == nil {
				err = call(observed)
			}
			results <- err
		}()
	}
	var threads, descriptors int
	await := func(what string, holds func() bool) {
		for end, isOver := time.Now().Add(3*time.Minute), false; !isOver; time.Sleep(10 * time.Millisecond) {
			isOver = holds()
			raiseToEntries(t, &threads, "/proc/self/task")
			raiseToEntries(t, &descriptors, "/proc/self/fd")
			if threads > mostThreads || descriptors > mostDescriptors || time.Now().After(end) {
				// Without the cleanup, which could wait for the goroutines.
				fmt.Printf("%d threads and %d descriptors while the test waits until %s\n", threads, descriptors, what)
				os.Exit(1)
			}
		}
	}
	await("all wait", func() bool {
		return len(results) > 0 || int(waiting.Load()) == count && (isSettled == nil || isSettled())
	})
	if len(results) > 0 {
		t.Fatalf("a call has not waited: %v", <-results)
	}
	cancel()
	await("all have returned", func() bool { return len(results) == count })
	for range count {
		if err := <-results; !isOutage(err) {
			wantError(t, err, context.Canceled)
		}
	}
	t.Logf("at most: %d threads and %d descriptors for %d goroutines", threads, descriptors, count)
}

func raiseToEntries(t *testing.T, most *int, folder string) {
	if count := len(try(os.ReadDir(folder)).ok(t)); count > *most {
		*most = count
	}
}

// The library gives up on a silent server after some seconds, and limits the requests of a lock by itself.
func isOutage(err error) bool {
	return errors.Is(err, etcd.ErrCluster) || errors.Is(err, etcd.ErrDNS) || os.IsTimeout(err)
}
