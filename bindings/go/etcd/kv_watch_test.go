package etcd_test

import (
	"context"
	"fmt"
	"testing"

	"example.org/etcd/etcd"
)

func TestV3AWatchHasBegunWhenItReturns(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	putKeys(t, client, "a")
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	all := client.KV().Watch(watching, "", etcd.WithPrefix(), etcd.WithPrevKV())
	puts := client.KV().Watch(context.Background(), "", etcd.WithPrefix(), etcd.WithFilterDelete())
	try(client.KV().Txn(ctx).Then(etcd.OpDelete("a"), etcd.OpPut("b", "new")).Commit()).ok(t)
	events := receive(t, all).Events
	wantEqual(t, fmt.Sprintf("%v %s %v %s", events[0].Type, events[0].PrevKv.Value, events[1].Type, events[1].Kv.Value), "DELETE a PUT new")
	wantEqual(t, receive(t, puts).Events, events[1:])
	cancel()
	wantEqual(t, receive(t, all), etcd.WatchResponse{})
	client.Close()
	wantEqual(t, receive(t, puts), etcd.WatchResponse{})
}

func TestV3AnErrorEndsTheChannelOfAWatch(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	for want, option := range map[error]etcd.OpOption{
		etcd.FutureRevision:     etcd.WithRev(1 << 62),
		etcd.ErrInvalidArgument: etcd.WithRev(-1),
	} {
		responses := client.KV().Watch(ctx, "a", option)
		wantError(t, receive(t, responses).Err(), want)
		wantEqual(t, receive(t, responses), etcd.WatchResponse{})
	}
}

func TestV3StopEndsNextAndKeepsTheRevision(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	revision := putKeys(t, client, "a", "a")
	watcher := try(client.KV().Watcher("a", etcd.WithRev(revision))).ok(t)
	wantEqual(t, try(watcher.Next(ctx)).ok(t).Events[0].Kv.Version, 2)
	results := make(chan error, 2)
	for range 2 {
		go func() { results <- try(watcher.Next(ctx)).err }()
	}
	wantError(t, receive[error](t, results), etcd.ErrBusy) // so the other one waits
	watcher.Stop()
	watcher.Stop()
	wantError(t, receive[error](t, results), etcd.ErrClosed)
	wantEqual(t, watcher.Revision() >= revision, true)
}

func TestV3AMirrorFollowsUntilItIsClosed(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	mirror := try(client.Mirror("c/")).ok(t)
	known := try(mirror.Changed(ctx, 0)).ok(t)
	revision := putKeys(t, client, "other", "c/1")
	known = try(mirror.Changed(ctx, known)).ok(t)
	wantEqual(t, try(mirror.Map()).ok(t), map[string]string{"c/1": "c/1"})
	_, ok := mirror.Age()
	wantEqual(t, ok && mirror.Revision() >= revision, true)
	wantEqual(t, mirror.Replacements(), int64(0))

	waiting, cancel := context.WithCancel(ctx)
	cancelled := inBackground(func() error { return mirror.Wait(waiting, 1<<62) })
	closed := inBackground(func() error { return try(mirror.Changed(ctx, known)).err })
	wantError(t, mirror.Sync(ctx), nil)
	cancel()
	wantError(t, receive(t, cancelled), context.Canceled)
	mirror.Close()
	wantError(t, receive(t, closed), etcd.ErrClosed)
	try(mirror.Get("c/1")).fails(t, etcd.ErrClosed)
	wantEqual(t, mirror.Revision(), 0)
}

func TestV3ACurrentReadOfAMirrorHasEveryWrite(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	mirror := try(client.Mirror("c/")).ok(t)
	defer mirror.Close()
	wantEqual(t, try(mirror.Current(ctx)).ok(t), map[string]string{})
	for _, value := range []string{"1", "2", "3"} {
		try(client.KV().Put(ctx, "c/a", value)).ok(t)
		wantEqual(t, try(mirror.Current(ctx)).ok(t), map[string]string{"c/a": value})
	}
	ended, cancel := context.WithCancel(ctx)
	cancel()
	try(mirror.Current(ended)).fails(t, context.Canceled)
}

func TestV3AWatchWaitsForItsStartRevision(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	start := putKeys(t, client, "a") + 3
	responses := client.KV().Watch(ctx, "a", etcd.WithStartRev(start))
	var first int64
	for first < start {
		first = putKeys(t, client, "a")
	}
	response := receive(t, responses)
	wantError(t, response.Err(), nil)
	wantEqual(t, response.Events[0].Kv.ModRevision, first)
	try(client.KV().Watcher("a", etcd.WithStartRev(0))).fails(t, etcd.ErrInvalidArgument)
}
