package client

import (
	"context"
	"errors"
	"path"
	"sync/atomic"
	"time"

	"example.org/etcd/etcd"
)

// The original gives an event the store's index at the start of Next. Vault's lock, which makes a watcher for each event, relies on
// that being below the index of an awaited event. Only etcd can tell such an event from one of the history that arrives slowly.

const (
	waitBeforeAsking = 10 * time.Millisecond // An event that is at hand costs no request.
	waitForIndex     = 5 * time.Second
)

// A subject is a watched key, and the client of the library that watches it.
type subject struct {
	native *etcd.Client
	key    string
}

// Returns the store's index, or 0 if etcd does not tell it.
func (s subject) storeIndex(ctx context.Context) uint64 {
	// A missing key is cheaper than a listing, but the user may have rights on only the watched key.
	response, err := s.native.Get(ctx, path.Join(s.key, "_index")+"/", localRead) // The slash saves a request over v3.
	if errors.Is(err, etcd.Code(ErrorCodeUnauthorized)) {
		// This lists a directory only for a user of v2 who may read it but not the keys in it.
		response, err = s.native.Get(ctx, s.key, localRead)
	}
	if err == nil {
		return response.Index
	}
	if refusal, ok := err.(*etcd.Error); ok {
		return refusal.Index
	}
	return 0
}

// Reads the store's index in the background. The result ends the wait, and says whether an event has surely happened during it.
func (s subject) beginWait() (end func(*etcd.Response) bool) {
	var index atomic.Uint64
	timer := time.AfterFunc(waitBeforeAsking, func() {
		// To cancel it at the end of the wait would close a connection of v2.
		ctx, cancel := context.WithTimeout(context.Background(), waitForIndex)
		defer cancel()
		index.Store(s.storeIndex(ctx))
	})
	return func(event *etcd.Response) bool {
		timer.Stop()
		before := index.Load()
		return event != nil && before != 0 && before < event.Node.ModifiedIndex
	}
}
