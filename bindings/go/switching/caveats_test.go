package switching

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

// The README of the original has four caveats. The first two are kept, and the others are closed.

func (members cluster) thatSaw(text string) (found cluster) {
	for _, m := range members {
		if m.clients.hasSeen(text) {
			found = append(found, m)
		}
	}
	return found
}

var probes atomic.Int32

// Returns the member to which the client sends a read.
func (members cluster) inUse(t *testing.T, keys client.KeysAPI) (used *member) {
	t.Helper()
	eventually(t, func() error {
		key := fmt.Sprintf("/probe%06d", probes.Add(1))
		equal(t, show(keys.Get(within(t, patience), key, nil)), "refused 100")
		asked := members.thatSaw(key)
		if len(asked) != 1 {
			return fmt.Errorf("one read has gone to %d members", len(asked))
		}
		used = asked[0]
		return nil
	})
	return used
}

func TestCaveat4AnIsolatedMemberMisleadsOnlyTheOriginal(t *testing.T) {
	t.Parallel()
	members := startCluster(t, 3)
	index := write(t, keysAt(t, members.urls()...), "/directory/key", "old")
	for _, m := range members {
		m.await(t)
	}
	watcher := keysAt(t, members.urls()...).Watcher("/watched", &client.WatcherOptions{AfterIndex: index})
	ctx, cancel := context.WithCancel(within(t, patience))
	defer cancel()
	event := make(chan string, 1)
	go func() { event <- show(watcher.Next(ctx)) }()
	eventually(t, func() error {
		return either(members.thatSaw("/watched") == nil, errors.New("no member has the watch"), nil)
	})
	lonely := members.thatSaw("/watched")[0]
	stale := keysAt(t, lonely.url())

	members.isolate(t, lonely)
	majority := keysAt(t, members.urlsWithout(lonely)...)
	write(t, majority, "/directory/key", "new")
	write(t, majority, "/watched", "new")

	for _, options := range []*client.GetOptions{nil, {Sort: true}} {
		response, err := stale.Get(within(t, either(ours, time.Second, patience)), "/directory/key", options)
		equal(t, show(response, err) == "get /directory/key=old", !ours)
	}
	if response, err := stale.Get(within(t, time.Second), "/directory/key", &client.GetOptions{Quorum: true}); err == nil {
		t.Error("a quorum read has returned", show(response, nil))
	}
	if !ours {
		cancel()
	}
	equal(t, <-event, either(ours, "set /watched=new", "context canceled"))
}

func TestCaveats1And2AClientStaysWithAMemberUntilItDies(t *testing.T) {
	t.Parallel()
	members := startCluster(t, 3)
	keys := keysAt(t, members.urls()...)
	used, moves := members.inUse(t, keys), 0
	for range 30 {
		if next := members.inUse(t, keys); next != used {
			used, moves = next, moves+1
		}
	}
	// On a busy machine, a member can stall for long enough to be left.
	if moves > 2 {
		t.Errorf("the client has moved %d times among healthy members", moves)
	}

	used.kill()
	if members.inUse(t, keys) == used {
		t.Error("the client has stayed with a dead member")
	}

	for _, m := range members {
		m.kill()
	}
	_, err := keys.Get(within(t, patience), "/key", nil)
	if all, ok := err.(*client.ClusterError); !ok || len(all.Errors) < len(members) {
		t.Errorf("got %v, want an error for each member", err)
	}
}

func TestCaveat3AStoppedMemberHoldsUpOnlyTheOriginal(t *testing.T) {
	t.Parallel()
	members := startCluster(t, 3)
	keys := keysAt(t, members.urls()...)
	members.inUse(t, keys).freeze(t)
	ctx := either(ours, context.Background(), within(t, 3*time.Second))
	equal(t, show(keys.Get(ctx, "/key", nil)), either(ours, "refused 100", "context deadline exceeded"))
}
