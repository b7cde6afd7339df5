//go:build cgo

package etcd

import (
	"context"
	"errors"
	"time"
)

// All returns an iterator (an iter.Seq2) over the results of Next. It waits while the cluster is unreachable. Any other error,
// the end of ctx among them, is the last item.
func (w *KVWatcher) All(ctx context.Context) func(yield func(*WatchResponse, error) bool) {
	return func(yield func(*WatchResponse, error) bool) {
		for {
			response, err := w.Next(ctx)
			if !pauseIfUnreachable(ctx, err) && (!yield(response, err) || err != nil) {
				return
			}
		}
	}
}

// Watch returns the changes of a key or range as a channel. It returns when etcd has accepted the watch, and waits while the
// cluster is unreachable. The channel closes when ctx ends, when the client is closed, or after a response with an Err.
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
	for {
		if err = watcher.Ready(ctx); err == nil {
			return watcher, nil
		}
		if !pauseIfUnreachable(ctx, err) {
			watcher.Stop()
			return nil, err
		}
	}
}

// Says whether a call that can wait for ever should be made again.
func pauseIfUnreachable(ctx context.Context, err error) bool {
	if !errors.Is(err, ErrCluster) {
		return false
	}
	select {
	case <-time.After(250 * time.Millisecond):
	case <-ctx.Done():
	}
	return true
}
