package client

import (
	"context"
	"errors"
	"runtime"
	"time"

	"example.org/etcd/etcd"
)

// Watcher gives the events of a key or a directory.
type Watcher interface {
	// Next waits for an event. After an error or the end of the context, another call goes on from the same place.
	Next(context.Context) (*Response, error)
}

// A watcher knows its position, so that its watch can be stopped between two calls and opened again.
type watcher struct {
	keys      *keysAPI
	key       string
	recursive bool

	turn   chan struct{} // a lock for the fields below, whose wait ends with a context
	ticket uint64        // for its watch in idleWatches

	afterIndex uint64 // all events up to it have been delivered
	delivered  int    // the events of the next index that have been delivered; a transaction of v3 has several
	repeats    int    // how many of those the open watch has yet to bring again
}

func newWatcher(keys *keysAPI, key string, options WatcherOptions) *watcher {
	w := &watcher{keys: keys, key: key, recursive: options.Recursive, afterIndex: options.AfterIndex, turn: make(chan struct{}, 1)}
	runtime.SetFinalizer(w, func(w *watcher) {
		if watch := idleWatches.take(w.ticket); watch != nil {
			go watch.Stop() // all finalizers share one goroutine, which must not wait
		}
	})
	return w
}

func (w *watcher) Next(ctx context.Context) (*Response, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	c := w.keys.client.cluster()
	native, err := c.nativeFor(w.keys.urlPath)
	if err != nil {
		return nil, err
	}
	event, err := w.next(ctx, native)
	if errors.Is(err, etcd.ErrInvalidResponse) {
		return nil, err // ErrInvalidJSON would hide that the cluster has been replaced
	}
	if err != nil {
		return nil, c.translate(ctx, err)
	}
	return responseFrom(event), nil
}

func (w *watcher) next(ctx context.Context, native *etcd.Client) (event *etcd.Response, err error) {
	watch := idleWatches.take(w.ticket)
	maybeStale := watch != nil // an open watch can keep one report of an outage between two calls
	if watch == nil {
		if watch, err = native.Watcher(w.key, &etcd.WatcherOptions{AfterIndex: w.afterIndex, Recursive: w.recursive}); err != nil {
			return nil, err
		}
		w.repeats = w.delivered
	}
	defer func() { w.ticket = idleWatches.put(watch) }()
	for {
		event, err = watch.Next(ctx)
		switch {
		case err == nil:
			if w.advance(event) {
				return event, nil
			}
		case maybeStale && isUnavailable(err) && answers(ctx, native):
			maybeStale = false // the original never sees an outage that was over before the call
		default:
			return nil, err
		}
	}
}

// Moves the position past an event, and says whether that is new to the program.
func (w *watcher) advance(event *etcd.Response) bool {
	index := event.Node.ModifiedIndex
	if w.repeats > 0 && index == w.afterIndex+1 {
		w.repeats--
		return false
	}
	if event.MoreFollow {
		w.afterIndex, w.delivered, w.repeats = index-1, w.delivered+1, 0
	} else {
		w.afterIndex, w.delivered, w.repeats = index, 0, 0
	}
	return true
}

func answers(ctx context.Context, native *etcd.Client) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := native.ServerVersion(ctx)
	return err == nil
}
