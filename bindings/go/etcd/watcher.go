package etcd

// #include <etcd_client.h>
import "C"

import "context"

// Watcher gives the events of a key. Stop it; one that is forgotten is stopped when the garbage collector finds it. It keeps
// its client from being closed as garbage.
type Watcher struct {
	handle *handle[*C.etcd_watcher]
	reader semaphore // the library lets one call wait at a time
}

// Watcher begins a watch, and returns at once. It misses no later write of this client. To miss none of other clients, call Ready,
// or Get first and watch after the Index of the response.
func (c *Client) Watcher(key string, options *WatcherOptions) (*Watcher, error) {
	var a arguments
	defer a.free()
	cKey, cOptions := a.text("key", key), options.c(&a)
	defer C.etcd_watcher_options_free(cOptions)
	var watcher *C.etcd_watcher
	err := c.direct(&a, func(cErr cError) C.etcd_status {
		status := C.etcd_watcher_new(c.c, cKey, cOptions, &watcher, cErr)
		if status == C.ETCD_OK {
			// A watch after an index begins with the first wait, by when its events may have left etcd's short history.
			// An event that this wait gets comes again with the next.
			first := C.etcd_watcher_next_async(watcher, nil)
			C.etcd_future_cancel(first)
			C.etcd_future_free(first)
		}
		return status
	})
	if err != nil {
		return nil, err
	}
	return &Watcher{own(c, watcher, func(watcher *C.etcd_watcher) { C.etcd_watcher_free(watcher) }), make(semaphore, 1)}, nil
}

// Ready waits until etcd has accepted the watch, after which no change is missed. It takes no event.
func (w *Watcher) Ready(ctx context.Context) error {
	return w.handle.do(w.handle.client.waiting(ctx), func(watcher *C.etcd_watcher, context cContext) cFuture {
		return C.etcd_watcher_ready_async(watcher, context)
	}, takeStatus)
}

// Next waits for the next event. An error does not end the watch, which goes on from where it was with the next call; ErrClosed
// alone is for ever. When ctx ends, no event is lost: the next call gets it. For any number of goroutines: each event goes to one.
func (w *Watcher) Next(ctx context.Context) (*Response, error) {
	if !w.reader.enter(ctx) {
		return nil, contextError(ctx)
	}
	defer w.reader.leave()
	var response *C.etcd_response
	err := w.handle.do(w.handle.client.waiting(ctx), func(watcher *C.etcd_watcher, context cContext) cFuture {
		return C.etcd_watcher_next_async(watcher, context)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_response(future, &response, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_response_free(response)
	return copyResponse(response), nil
}

// Stop ends the watch: every Next returns ErrClosed. Stopping twice is fine.
func (w *Watcher) Stop() { inTurn(w.handle.close) }
