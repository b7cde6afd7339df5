package client

import (
	"sync"
	"time"

	"example.org/etcd/etcd"
)

// These are the open watches for which no Next is waiting. Many programs drop a watcher after one event, far more often than the
// garbage collector runs, so only the latest stay open. Nothing here refers to a watcher, which could never be garbage otherwise.
var idleWatches watchShelf

const mostIdleWatches = 16

// The garbage collector may run just before a program makes its next watcher or client.
const waitForSuccessor = time.Second

type watchShelf struct {
	lock       sync.Mutex
	lastTicket uint64
	watches    []idleWatch // the oldest comes first
}

type idleWatch struct {
	ticket uint64
	watch  *etcd.Watcher
	offer
}

// A subject is what two watchers must have in common to use the same watch.
type subject struct {
	native    *etcd.Client
	key       string
	recursive bool

	endpointChanges uint64 // those before the watch was opened, because it may still hold events from the old endpoints
}

// An offer says which new watchers an idle watch can serve. The zero value serves none.
type offer struct {
	subject
	first, last uint64 // the range of their AfterIndex

	// A program that goes on after the Index of an awaited event asks for that event again.
	awaited *etcd.Response
}

// Keeps a watch, and returns the ticket for take, which is never 0.
func (s *watchShelf) put(watch *etcd.Watcher, offered offer) uint64 {
	var oldest *etcd.Watcher
	s.lock.Lock()
	if len(s.watches) == mostIdleWatches {
		oldest = s.remove(0)
	}
	s.lastTicket++
	ticket := s.lastTicket
	s.watches = append(s.watches, idleWatch{ticket, watch, offered})
	s.lock.Unlock()
	if oldest != nil {
		oldest.Stop()
	}
	return ticket
}

// Returns nil if the watch has been taken over, or stopped to make room.
func (s *watchShelf) take(ticket uint64) *etcd.Watcher {
	s.lock.Lock()
	defer s.lock.Unlock()
	for i, idle := range s.watches {
		if idle.ticket == ticket {
			return s.remove(i)
		}
	}
	return nil
}

// Returns a watch that has every event after the index still to bring, or the first of those events, or neither.
func (s *watchShelf) takeOver(wanted subject, afterIndex uint64) (*etcd.Watcher, *etcd.Response) {
	s.lock.Lock()
	defer s.lock.Unlock()
	for i := len(s.watches) - 1; i >= 0; i-- {
		switch idle := s.watches[i]; {
		case idle.subject != wanted:
		case idle.first <= afterIndex && afterIndex <= idle.last:
			return s.remove(i), nil
		case idle.awaited != nil && idle.awaited.Node.ModifiedIndex-1 == afterIndex:
			s.watches[i].awaited = nil
			return nil, idle.awaited
		}
	}
	return nil, nil
}

// Stops the watch of a watcher that is garbage, unless a successor comes soon.
func (s *watchShelf) abandon(ticket uint64) {
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, idle := range s.watches {
		if idle.ticket == ticket {
			time.AfterFunc(waitForSuccessor, func() {
				if watch := s.take(ticket); watch != nil {
					watch.Stop()
				}
			})
		}
	}
}

func (s *watchShelf) remove(i int) *etcd.Watcher {
	watch, last := s.watches[i].watch, len(s.watches)-1
	copy(s.watches[i:], s.watches[i+1:])
	s.watches[last] = idleWatch{} // the array would keep the watch's client alive
	s.watches = s.watches[:last]
	return watch
}
