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
	// Next waits for an event, also while the members are silent or have no leader.
	// After an error or the end of the context, another call goes on from the same place.
	Next(context.Context) (*Response, error)
}

// A watcher knows its position, so that its watch can be stopped or taken over between two calls and opened again.
type watcher struct {
	keys      *keysAPI
	key       string
	recursive bool

	turn    chan struct{} // a lock for the fields below, whose wait ends with a context
	ticket  uint64        // for its watch in idleWatches
	hasRead bool          // its first Next is over

	afterIndex uint64 // all events up to it have been delivered
	delivered  int    // the events of the next index that have been delivered; a transaction of v3 has several
	repeats    int    // how many of those the open watch has yet to bring again
	inherited  bool   // the watch was another watcher's, and has not passed afterIndex yet
}

func newWatcher(keys *keysAPI, key string, options WatcherOptions) *watcher {
	w := &watcher{keys: keys, key: key, recursive: options.Recursive, afterIndex: options.AfterIndex, turn: make(chan struct{}, 1)}
	runtime.SetFinalizer(w, func(w *watcher) { idleWatches.abandon(w.ticket) })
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
	native, err := c.nativeFor(ctx, w.keys.urlPath)
	if err != nil {
		return nil, err
	}
	watched, start := subject{native, w.key, w.recursive, c.endpointChanges.Load()}, w.afterIndex
	isOwn, connected := c.claim(native), c.former.Load()
	if !isOwn {
		connected = native
	}
	// A client that leaves its group has to connect again, and would miss the writes of that time.
	if connected != nil && start == 0 && !w.hasRead {
		start = subject{native: connected, key: w.key}.storeIndex(ctx)
	}
	// An open watch cannot move to another client of the library, yet must follow SetEndpoints and use the member that gets the reads.
	if !isOwn {
		if watched.native, err = c.ownForWatch(); err != nil {
			return nil, err
		}
	}
	event, err := w.next(ctx, watched, start)
	if errors.Is(err, etcd.ErrInvalidResponse) {
		return nil, err // ErrInvalidJSON would hide that the cluster has been replaced
	}
	if err != nil {
		return nil, c.translate(ctx, err)
	}
	c.former.Store(nil)
	return event, nil
}

func (w *watcher) next(ctx context.Context, watched subject, start uint64) (*Response, error) {
	isFirst := !w.hasRead
	w.hasRead = true
	watch := idleWatches.take(w.ticket)
	// Only a new watcher takes over, or else two that live long would keep taking each other's watch.
	if w.ticket == 0 && w.afterIndex != 0 && w.delivered == 0 {
		var repeated *etcd.Response
		if watch, repeated = idleWatches.takeOver(watched, w.afterIndex); repeated != nil {
			w.advance(repeated)
			return responseFrom(repeated), nil
		}
		w.inherited = watch != nil
	}
	endWait := func(*etcd.Response) bool { return isFirst } // Without an AfterIndex there is no history.
	if isFirst && w.afterIndex != 0 {
		endWait = watched.beginWait()
	}
	watch, event, err := w.read(ctx, watched.native, watch, start)
	wasAwaited := endWait(event)
	var response *Response
	var offered offer
	if err == nil {
		// Programs go on after ModifiedIndex, Index or Index + 1. For any later index, a new watch may be quicker than skipping.
		response, offered = responseFrom(event), offer{subject: watched, first: event.Node.ModifiedIndex, last: event.Index + 1}
		if wasAwaited {
			response.Index, offered.awaited = event.Node.ModifiedIndex-1, event
		}
	} else if isEndOfContext(err) && w.afterIndex != 0 {
		offered = offer{subject: watched, first: w.afterIndex, last: w.afterIndex}
	}
	if !isFirst {
		offered = offer{} // A watcher that lives long needs its watch, because its position may have left etcd's history.
	}
	if watch != nil {
		w.ticket = idleWatches.put(watch, offered)
	}
	return response, err
}

// Reads an event from a watch, or from a new one after start if that is nil. It also returns the watch that is then open, if any.
func (w *watcher) read(ctx context.Context, native *etcd.Client, watch *etcd.Watcher, start uint64) (*etcd.Watcher, *etcd.Response, error) {
	maybeStale := watch != nil // an open watch can keep one report of an outage between two calls
	if watch == nil {
		var err error
		w.repeats, w.inherited = w.delivered, false
		if watch, err = w.open(ctx, native, start); err != nil {
			return watch, nil, err
		}
	}
	for {
		switch event, err := watch.Next(ctx); {
		case err == nil:
			if w.advance(event) {
				return watch, event, nil
			}
		case w.inherited && !isEndOfContext(err):
			// The error may concern a time or an index before this watcher's.
			watch.Stop()
			return w.read(ctx, native, nil, start)
		case isStall(err):
			// The library pauses, and resumes at the same position.
		case maybeStale && isUnavailable(err) && answers(ctx, native):
			maybeStale = false // the original never sees an outage that was over before the call
		default:
			return watch, nil, err
		}
	}
}

// Opens a watch after start, or from now on if that is 0. After an error, it also returns the watch if that is open.
func (w *watcher) open(ctx context.Context, native *etcd.Client, start uint64) (*etcd.Watcher, error) {
	watch, err := native.Watcher(w.key, &etcd.WatcherOptions{AfterIndex: start, Recursive: w.recursive})
	if err != nil || start != 0 {
		return watch, err
	}
	if err := watch.Ready(ctx); !isStall(err) {
		return watch, err
	}
	// Over v3, a member without a leader accepts no watch, which would then miss the first writes after the election.
	start = subject{native: native, key: w.key}.storeIndex(ctx)
	if start == 0 {
		return watch, nil
	}
	watch.Stop()
	return w.open(ctx, native, start)
}

// Says whether some member is there, but is silent or has no leader. The original does not notice that, and keeps waiting. It fails
// only if its requests do at every endpoint, as when the connections are refused.
func isStall(err error) bool {
	failure, ok := err.(*etcd.Error)
	if !ok || !failure.Transient {
		return false
	}
	for _, attempt := range attemptsOf(failure) {
		if attempt.Status == etcd.ErrTimeout || attempt.Status == etcd.ErrNoLeader || attempt.Code == etcd.RaftInternal {
			return true
		}
	}
	return false
}

func isEndOfContext(err error) bool {
	return errors.Is(err, etcd.ErrCanceled) || errors.Is(err, etcd.ErrDeadlineExceeded)
}

// Moves the position past an event, and says whether that is new to the program.
func (w *watcher) advance(event *etcd.Response) bool {
	index := event.Node.ModifiedIndex
	if w.inherited && index <= w.afterIndex {
		return false
	}
	w.inherited = false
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
