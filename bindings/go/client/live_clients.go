package client

import (
	"runtime"
	"sync"
)

// The garbage collector closes a dropped client, but is paced by Go's heap, and knows nothing of threads and descriptors.
// A program that makes a client for each call would run out of those first, so a growing number of clients starts a collection.
var liveClients census

const clientsBetweenCollections = 32

type census struct {
	lock   sync.Mutex
	count  int
	lowest int // since the last collection that was started here; about the number of clients that are really in use
}

func (live *census) add() {
	live.lock.Lock()
	live.count++
	due := live.count >= 2*live.lowest+clientsBetweenCollections
	if due {
		live.lowest = live.count
	}
	live.lock.Unlock()
	if due {
		runtime.GC()
	}
}

func (live *census) remove() {
	live.lock.Lock()
	defer live.lock.Unlock()
	live.count--
	if live.count < live.lowest {
		live.lowest = live.count
	}
}
