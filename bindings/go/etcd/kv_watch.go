//go:build cgo

package etcd

import (
	"context"
	"errors"
	"iter"
)

// All returns an iterator over the results of Next. It waits through transient errors, such as an outage. Any
// other error, the end of ctx among them, is the last item.
func (w *KVWatcher) All(ctx context.Context) iter.Seq2[*WatchResponse, error] {
	return func(yield func(*WatchResponse, error) bool) {
		for {
			response, err := w.Next(ctx)
			if !isTransient(err) && (!yield(response, err) || err != nil) {
				return
			}
		}
	}
}

// Watch returns the changes of a key or range as a channel. It returns when etcd has accepted the watch, and waits through
// transient errors. The channel closes when ctx ends, when the client is closed, or after a response with an Err.
// End ctx when you stop reading.
func (kv KV) Watch(ctx context.Context, key string, options ...OpOption) <-chan WatchResponse {
	responses := make(chan WatchResponse, 1)
	send := func(response *WatchResponse, err error) bool {
		if errors.Is(err, ErrClosed) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
			return false
		}
		if err != nil {
			response = &WatchResponse{err: err}
		}
		select {
		case responses <- *response:
			return true
		case <-ctx.Done():
		case <-kv.client.ended:
		}
		return false
	}
	watcher, err := kv.readyWatcher(ctx, key, options)
	if err != nil {
		send(nil, err)
		close(responses)
		return responses
	}
	go func() {
		defer close(responses)
		defer watcher.Stop()
		watcher.All(ctx)(send)
	}()
	return responses
}

func (kv KV) readyWatcher(ctx context.Context, key string, options []OpOption) (*KVWatcher, error) {
	watcher, err := kv.Watcher(key, options...)
	if err != nil {
		return nil, err
	}
	if err := untilReady(ctx, watcher.Ready); err != nil {
		watcher.Stop()
		return nil, err
	}
	return watcher, nil
}

// Calls the Ready of a watcher until it succeeds, or fails with an error that waiting cannot cure. The library makes the pauses.
func untilReady(ctx context.Context, ready func(context.Context) error) error {
	for {
		if err := ready(ctx); !isTransient(err) {
			return err
		}
	}
}
