package client

import (
	"sync/atomic"

	"example.org/etcd/etcd"
)

// A seenIndex is the highest index of the store that a client has been told, or 0.
type seenIndex struct{ atomic.Uint64 }

func (seen *seenIndex) raise(index uint64) {
	for old := seen.Load(); old < index && !seen.CompareAndSwap(old, index); {
		old = seen.Load()
	}
}

// Says whether an event counts as having happened during a Next, which began when the client had seen the given index.
//
// The original gives an event the store's index at the start of Next, and Vault's lock relies on that being below the index of an
// awaited event. To ask for it would cost a request. A client that has seen nothing takes an event for history, or else a
// program that makes a client for each event, and goes on after Index, would get the same event for ever.
func wasAwaited(event *etcd.Response, seen, afterIndex uint64) bool {
	index := event.Node.ModifiedIndex
	return event.Index == index && seen < index && (seen != 0 || afterIndex == 0)
}
