//go:build cgo

package etcd

import (
	"context"
	"errors"
)

// Event is what happened to a key, or an error, after which the watch goes on. Error.Transient says whether waiting can cure it.
type Event struct {
	*Response
	Err error
}

// Watch gives the events of a key as a channel. It returns when etcd has accepted the watch, and until then waits through
// transient errors. The channel closes when ctx has ended or the client is closed: end ctx, or the watch goes on.
func (c *Client) Watch(ctx context.Context, key string, options *WatcherOptions) (<-chan Event, error) {
	watcher, err := c.Watcher(key, options)
	if err != nil {
		return nil, err
	}
	// Over v3, a lost history shows only later, so the channel reports it over v2 too.
	if err := untilReady(ctx, watcher.Ready); err != nil && !errors.Is(err, EventIndexCleared) {
		watcher.Stop()
		return nil, err
	}
	events := make(chan Event)
	go func() {
		defer close(events)
		defer watcher.Stop()
		for {
			response, err := watcher.Next(ctx)
			if ctx.Err() != nil || errors.Is(err, ErrClosed) {
				return
			}
			select {
			case events <- Event{response, err}:
			case <-ctx.Done():
				return
			case <-c.ended:
				return
			}
		}
	}()
	return events, nil
}
