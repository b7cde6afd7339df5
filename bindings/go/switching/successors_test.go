package switching

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

// These tests are about programs that make a new watcher for each event.

// Leaves out the reads of the store's index, whose number depends on how long each Next takes.
func (r *relay) watches() (count int) {
	r.lock.Lock()
	defer r.lock.Unlock()
	for _, sent := range r.sent {
		if *overV2 {
			count += bytes.Count(sent, []byte("/watched?"))
		} else {
			count += bytes.Count(sent, []byte("/watched0")) // the end of the range
		}
	}
	return count
}

func after(keys client.KeysAPI, index uint64) client.Watcher {
	return keys.Watcher("/watched", &client.WatcherOptions{AfterIndex: index, Recursive: true})
}

func wantEvent(t *testing.T, watcher client.Watcher, index uint64) *client.Response {
	t.Helper()
	event, err := watcher.Next(within(t, patience))
	check(t, err)
	equal(t, event.Node.ModifiedIndex, index)
	return event
}

func TestAWatcherForEachEventCostsAboutOneRequest(t *testing.T) {
	m := startMember(t)
	keys, writer := keysAt(t, m.url()), keysAt(t, "http://"+m.clients.target)
	const events = 40
	indexes := []uint64{write(t, keys, "/start", "")}
	for i := range events {
		indexes = append(indexes, write(t, writer, fmt.Sprint("/watched/", i), ""))
	}
	for i := range events {
		wantEvent(t, after(keys, indexes[i]), indexes[i+1])
		// Over v3, the collector must not stop the watch. Over v2, it would hide the dropped watches that go on reading.
		if !*overV2 {
			runtime.GC()
		}
	}
	count := m.clients.watches()
	t.Logf("the key was sent %d times for %d events", count, events)
	equal(t, count > 0 && count <= either(*overV2, 3*events, events/2), true)
}

func TestWatchersOfOneKeyEachGetAllTheirEvents(t *testing.T) {
	keys := keysAt(t, startMember(t).url())
	var indexes []uint64
	for i := range 5 {
		indexes = append(indexes, write(t, keys, "/watched/a", fmt.Sprint(i)))
	}
	first, second := after(keys, indexes[0]), after(keys, indexes[1])
	wantEvent(t, first, indexes[1])
	for key, recursive := range map[string]bool{"/watched": false, "/other": true} {
		other := keys.Watcher(key, &client.WatcherOptions{AfterIndex: indexes[1], Recursive: recursive})
		equal(t, errorOf(other.Next(within(t, 50*time.Millisecond))), context.DeadlineExceeded)
	}
	wantEvent(t, second, indexes[2])
	wantEvent(t, after(keys, indexes[3]), indexes[4])
	wantEvent(t, first, indexes[2])
	wantEvent(t, second, indexes[3])
}

func TestTheIndexOfAnAwaitedEventIsThatBeforeIt(t *testing.T) {
	m := startMember(t)
	ctx, keys, writer := within(t, patience), keysAt(t, m.url()), keysAt(t, "http://"+m.clients.target)
	start := write(t, keys, "/start", "")
	// Nothing tells when a client has learnt the store's index, so a write can come too early.
	pause := 25 * time.Millisecond
	for range 3 { // The later watchers find an open watch, as those of Vault's lock do.
		eventually(t, func() error {
			written := make(chan error, 1)
			time.AfterFunc(pause, func() { written <- errorOf(writer.Set(ctx, "/watched", "", nil)) })
			event := wantEvent(t, after(keys, start), start+1)
			check(t, <-written)
			if start++; event.Index != start-1 {
				pause *= 2
				return errors.New("the index is that of the event")
			}
			return nil
		})
	}
	// A program that goes on after Index gets the event once more, and then gets ahead.
	equal(t, wantEvent(t, after(keys, start-1), start).Index, start)
	equal(t, wantEvent(t, after(keysAt(t, m.url()), start-1), start).Index, start)
}

func TestGoingOnAfterTheIndexOfAnEventMissesNothingAndIsCheap(t *testing.T) {
	m := startMember(t)
	keys, writer := keysAt(t, m.url()), keysAt(t, "http://"+m.clients.target)
	position := write(t, keys, "/start", "")
	const events = 30
	for i := range events {
		index := write(t, writer, "/watched", fmt.Sprint(i))
		position = wantEvent(t, after(keys, position), index).Index
		equal(t, position, index)
	}
	if count := m.clients.watches(); count > either(*overV2, 3*events, events/2) {
		t.Errorf("the key was sent %d times", count)
	}
}
