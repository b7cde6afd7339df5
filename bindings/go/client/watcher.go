package client

import (
	"context"
	"errors"
	"time"

	"example.org/etcd/etcd"
)

// Watcher gives the events of a key or a directory.
type Watcher interface {
	// Next waits for an event, also while the members are silent or have no leader.
	// After an error or the end of the context, another call goes on from the same place.
	Next(context.Context) (*Response, error)
}

// How long the watch of a first Next stays open for the next one, of the same watcher or of a new one.
const linger = time.Second

// A watcher has no Stop, and many programs drop it after one Next. So it leaves the watch of that call to the library, and notes
// where to go on. From its second Next it keeps its watch, because its place may leave etcd's history.
type watcher struct {
	keys *keysAPI
	key  string

	turn    chan struct{}       // a lock for the fields below, whose wait ends with a context
	options etcd.WatcherOptions // for the next watch that it opens
	watch   *etcd.Watcher       // nil while it has none
	hasRead bool                // its first Next is over
}

func newWatcher(keys *keysAPI, key string, options WatcherOptions) *watcher {
	first := etcd.WatcherOptions{AfterIndex: options.AfterIndex, Recursive: options.Recursive, Linger: linger}
	return &watcher{keys: keys, key: key, options: first, turn: make(chan struct{}, 1)}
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
	watched, start := subject{native, w.key}, w.options.AfterIndex
	isOwn, connected := c.claim(native), c.former.Load()
	if !isOwn {
		connected = native
	}
	// A client that leaves its group has to connect again, and would miss the writes of that time.
	if connected != nil && start == 0 && !w.hasRead {
		start = subject{connected, w.key}.storeIndex(ctx)
	}
	// An open watch cannot move to another client of the library, yet must follow SetEndpoints and use the member that gets the reads.
	if !isOwn {
		if watched.native, err = c.ownForWatch(); err != nil {
			return nil, err
		}
	}
	var event *Response
	if w.hasRead {
		event, err = w.next(ctx, watched, start)
	} else {
		event, err = w.first(ctx, watched, start)
	}
	if errors.Is(err, etcd.ErrInvalidResponse) {
		return nil, err // ErrInvalidJSON would hide that the cluster has been replaced
	}
	if err != nil {
		return nil, c.translate(ctx, err)
	}
	c.former.Store(nil)
	return event, nil
}

// Makes the first Next, and gives the watch up if it knows where to go on.
func (w *watcher) first(ctx context.Context, watched subject, start uint64) (*Response, error) {
	w.hasRead = true
	endWait := func(*etcd.Response) bool { return true } // Without an AfterIndex there is no history.
	if w.options.AfterIndex != 0 {
		endWait = watched.beginWait()
	}
	event, err := w.read(ctx, watched, start)
	wasAwaited := endWait(event)
	w.options.Linger = 0
	if err != nil {
		// After another error the watch stays, because a new one would not notice that the cluster has been replaced.
		if isEndOfContext(err) && w.options.AfterIndex != 0 {
			w.release()
		}
		return nil, err
	}
	w.options.AfterIndex = event.Node.ModifiedIndex
	if event.MoreFollow {
		w.options.AfterIndex--
		w.options.Skip = 1
	}
	w.release()
	response := responseFrom(event)
	if wasAwaited {
		response.Index = event.Node.ModifiedIndex - 1
	}
	return response, nil
}

func (w *watcher) next(ctx context.Context, watched subject, start uint64) (*Response, error) {
	event, err := w.read(ctx, watched, start)
	if err != nil {
		return nil, err
	}
	return responseFrom(event), nil
}

// Reads an event from the watch. If there is none, it opens one after start.
func (w *watcher) read(ctx context.Context, watched subject, start uint64) (*etcd.Response, error) {
	if w.watch == nil {
		if err := w.open(ctx, watched, start); err != nil {
			return nil, err
		}
	}
	maybeStale := true // an open watch, also another watcher's, can keep one report of an outage between two calls
	for {
		switch event, err := w.watch.Next(ctx); {
		case isStall(err):
			// The library pauses, and resumes at the same position.
		case maybeStale && isUnavailable(err) && answers(ctx, watched.native):
			maybeStale = false // the original never sees an outage that was over before the call
		default:
			return event, err
		}
	}
}

// Opens a watch after start, or from now on if that is 0. It can be open despite an error.
func (w *watcher) open(ctx context.Context, watched subject, start uint64) (err error) {
	options := w.options
	options.AfterIndex = start
	if w.watch, err = watched.native.Watcher(w.key, &options); err != nil || start != 0 {
		return err
	}
	if err := w.watch.Ready(ctx); !isStall(err) {
		return err
	}
	// Over v3, a member without a leader accepts no watch, which would then miss the first writes after the election.
	start = watched.storeIndex(ctx)
	if start == 0 {
		return nil
	}
	w.release()
	return w.open(ctx, watched, start)
}

func (w *watcher) release() {
	if w.watch != nil {
		w.watch.Stop()
		w.watch = nil
	}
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

func answers(ctx context.Context, native *etcd.Client) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := native.ServerVersion(ctx)
	return err == nil
}
