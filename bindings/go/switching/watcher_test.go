package switching

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

func TestEventsOfOneWatcherAndOfOneForEach(t *testing.T) {
	ctx, keys := within(t, patience), keysAt(t, startMember(t).url())
	options := &client.WatcherOptions{AfterIndex: write(t, keys, "/start", ""), Recursive: true}
	watcher := keys.Watcher("/d", options)
	equal(t, errorOf(watcher.Next(within(t, 50*time.Millisecond))), context.DeadlineExceeded)
	check(t, errorOf(keys.Set(ctx, "/d/sub/a", "1", nil)))
	check(t, errorOf(keys.Create(ctx, "/d/b", "2")))
	check(t, errorOf(keys.Update(ctx, "/d/b", "3")))
	check(t, errorOf(keys.Delete(ctx, "/d/b", &client.DeleteOptions{PrevValue: "3"})))
	queued, err := keys.CreateInOrder(ctx, "/d", "4", nil)
	check(t, err)
	check(t, errorOf(keys.Delete(ctx, "/d", &client.DeleteOptions{Recursive: true})))
	for _, want := range []string{
		"set /d/sub/a=1",
		either(*overV2, "create", "set") + " /d/b=2",
		either(*overV2, "update", "set") + " /d/b=3 was /d/b=2",
		either(*overV2, "compareAndDelete", "delete") + " /d/b= was /d/b=3",
		"create " + queued.Node.Key + "=4",
		"delete /d/ was /d/",
	} {
		equal(t, show(watcher.Next(ctx)), want)
		event, err := keys.Watcher("/d", options).Next(ctx)
		check(t, err)
		equal(t, show(event, nil), want)
		options.AfterIndex = event.Node.ModifiedIndex
	}
}

func TestAWatcherWithoutAnIndexBeginsAtItsFirstNext(t *testing.T) {
	ctx, keys := within(t, patience), keysAt(t, startMember(t).url())
	watcher := keys.Watcher("/a", nil)
	check(t, errorOf(keys.Set(ctx, "/a", "before", nil)))
	event := make(chan string, 1)
	go func() { event <- show(watcher.Next(ctx)) }()
	eventually(t, func() error {
		write(t, keys, "/a", "after")
		return either(len(event) == 0, errors.New("no event has come"), nil)
	})
	got, _, _ := strings.Cut(<-event, " was")
	equal(t, got, "set /a=after")
}

func TestAWatcherDoesNotNoticeARestartBetweenTwoCalls(t *testing.T) {
	m := startMember(t)
	ctx, keys := within(t, patience), keysAt(t, m.url())
	options := &client.WatcherOptions{AfterIndex: write(t, keys, "/start", ""), Recursive: true}
	watcher := keys.Watcher("/d", options)
	check(t, errorOf(keys.Set(ctx, "/d/a", "1", nil)))
	equal(t, show(watcher.Next(ctx)), "set /d/a=1")
	m.kill()
	witness := keys.Watcher("/d", options)
	for range 5 {
		equal(t, show(witness.Next(ctx)), "cluster error")
	}
	m.start(t)
	write(t, keys, "/d/b", "2")
	equal(t, show(watcher.Next(ctx)), "set /d/b=2")
	equal(t, show(witness.Next(ctx)), "set /d/a=1")
}

// The library reports a silent member, or one without a leader, within this time.
const longOutage = 16 * time.Second

func nextInBackground(t *testing.T, watcher client.Watcher) <-chan string {
	ctx, event := within(t, patience), make(chan string, 1)
	go func() { event <- show(watcher.Next(ctx)) }()
	return event
}

func (m *member) awaitWatch(t *testing.T, key string) {
	t.Helper()
	eventually(t, func() error { return either(m.clients.hasSeen(key), nil, errors.New("no request has come for "+key)) })
}

func wantSilence(t *testing.T, event <-chan string) {
	t.Helper()
	select {
	case got := <-event:
		t.Fatal("the wait has ended with", got)
	case <-time.After(longOutage):
	}
}

func TestAWatcherWaitsWithoutAQuorum(t *testing.T) {
	t.Parallel()
	members := startCluster(t, 3)
	keys := keysAt(t, members[0].url())
	options := &client.WatcherOptions{AfterIndex: write(t, keys, "/start", "")}
	atOne := nextInBackground(t, keys.Watcher("/watched", options))
	members[0].awaitWatch(t, "/watched")
	atAll := nextInBackground(t, keysAt(t, members.urls()...).Watcher("/watched", options))
	members[1].kill()
	members[2].kill()
	wantSilence(t, atOne)

	fromNow := nextInBackground(t, keys.Watcher("/new", nil))
	members[0].awaitWatch(t, "/new")
	members[1].start(t)
	other := keysAt(t, members[1].url())
	write(t, other, "/new", "1")
	write(t, other, "/watched", "1")
	equal(t, <-fromNow, "set /new=1")
	equal(t, <-atOne, "set /watched=1")
	equal(t, <-atAll, "set /watched=1")
}

func TestAWatcherWaitsForAPausedMember(t *testing.T) {
	t.Parallel()
	m := startMember(t)
	keys := keysAt(t, m.url())
	event := nextInBackground(t, keys.Watcher("/watched", &client.WatcherOptions{AfterIndex: write(t, keys, "/start", "")}))
	m.awaitWatch(t, "/watched")
	m.freeze(t)
	wantSilence(t, event)
	m.wake(t)
	write(t, keysAt(t, m.url()), "/watched", "1")
	equal(t, <-event, "set /watched=1")
}
