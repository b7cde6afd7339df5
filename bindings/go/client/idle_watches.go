package client

import (
	"sync"

	"example.org/etcd/etcd"
)

// These are the open watches for which no Next is waiting. Many programs drop a watcher after one event, far more often than the
// garbage collector runs, so only the latest stay open. Nothing here refers to a watcher, which could never be garbage otherwise.
var idleWatches watchShelf

const mostIdleWatches = 16

type watchShelf struct {
	lock       sync.Mutex
	lastTicket uint64
	watches    []idleWatch // the oldest comes first
}

type idleWatch struct {
	ticket uint64
	watch  *etcd.Watcher
}

// Keeps a watch, and returns the ticket for take, which is never 0.
func (s *watchShelf) put(watch *etcd.Watcher) uint64 {
	var oldest *etcd.Watcher
	s.lock.Lock()
	if len(s.watches) == mostIdleWatches {
		oldest = s.remove(0)
	}
	s.lastTicket++
	ticket := s.lastTicket
	s.watches = append(s.watches, idleWatch{ticket, watch})
	s.lock.Unlock()
	if oldest != nil {
		oldest.Stop()
	}
	return ticket
}

// Returns nil if the watch has been stopped to make room.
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

func (s *watchShelf) remove(i int) *etcd.Watcher {
	watch, last := s.watches[i].watch, len(s.watches)-1
	copy(s.watches[i:], s.watches[i+1:])
	s.watches[last] = idleWatch{} // the array would keep the watch's client alive
	s.watches = s.watches[:last]
	return watch
}
