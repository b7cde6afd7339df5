package etcd

// #include <etcd_client.h>
//
// // Exported by callbacks.go. A cgo.Handle is a number, of which only C can make a pointer and back.
// void goWatchEvent(uintptr_t handle, etcd_response *response, etcd_error *error);
//
// static void watch_event(void *user_data, const etcd_response *response, const etcd_error *error)
// {
//     // cgo knows no const.
//     goWatchEvent((uintptr_t)user_data, (etcd_response *)response, (etcd_error *)error);
// }
//
// static etcd_status start(etcd_watcher *watcher, etcd_queue *queue, uintptr_t handle, etcd_error **error)
// {
//     return etcd_watcher_start(watcher, queue, watch_event, (void *)handle, NULL, error);
// }
import "C"

import (
	"context"
	"errors"
	"runtime"
	"runtime/cgo"
	"sync"
)

// Watcher gives the events of a key. Stop it; one that is forgotten is stopped when the garbage collector finds it. It keeps
// its client from being closed as garbage.
type Watcher struct {
	*watch
	client *Client
}

// What the goroutine that polls has, and the garbage collector therefore cannot find.
type watch struct {
	c      *C.etcd_watcher
	queue  *queue
	handle cgo.Handle

	latest  event      // of the callback that has just run
	events  chan event // unbuffered: unread events wait in the library
	stop    sync.Once
	stopped chan struct{}
	ended   chan struct{} // closed when the goroutine has freed everything
}

type event struct {
	response *Response
	err      error
}

// Watcher begins a watch. To miss nothing, Get first and watch after the Index of the response.
func (c *Client) Watcher(key string, options *WatcherOptions) (*Watcher, error) {
	if !c.enter() {
		return nil, statusError(ErrClosed)
	}
	defer c.calls.Done()
	var a arguments
	defer a.free()
	cKey := a.text("key", key)
	if a.err != nil {
		return nil, a.err
	}
	queue, err := newQueue()
	if err != nil {
		return nil, err
	}
	w := &watch{queue: queue, events: make(chan event), stopped: make(chan struct{}), ended: make(chan struct{})}
	w.handle = cgo.NewHandle(w)
	if err := w.start(c.c, cKey, options); err != nil {
		w.queue.stop()
		w.free()
		return nil, err
	}
	go w.deliver()
	watcher := &Watcher{watch: w, client: c}
	runtime.SetFinalizer(watcher, func(watcher *Watcher) { go watcher.Stop() })
	return watcher, nil
}

func (w *watch) start(client *C.etcd_client, key *C.char, options *WatcherOptions) error {
	cOptions := options.c()
	defer C.etcd_watcher_options_free(cOptions)
	var cErr *C.etcd_error
	status := C.etcd_watcher_new(client, key, cOptions, &w.c, &cErr)
	if status == C.ETCD_OK {
		status = C.start(w.c, w.queue.c, C.uintptr_t(w.handle), &cErr)
	}
	return failure(status, cErr)
}

// Polls for one event at a time, and for the next when that one is taken.
func (w *watch) deliver() {
	defer close(w.ended)
	defer w.free() // in the goroutine that polls, so that no callback runs now
	for w.queue.run(1) == nil {
		latest := w.latest
		select {
		case w.events <- latest:
		case <-w.stopped:
			return
		}
		if errors.Is(latest.err, ErrClosed) {
			return // the client was closed; there will be no other event
		}
	}
}

func (w *watch) free() {
	C.etcd_watcher_free(w.c)
	w.queue.free()
	w.handle.Delete()
}

// Next waits for the next event. An error does not end the watch, which goes on from where it was with the next call; ErrClosed
// alone is for ever. When ctx ends, no event is lost: the next call gets it. For any number of goroutines: each event goes to one.
func (w *Watcher) Next(ctx context.Context) (*Response, error) {
	defer runtime.KeepAlive(w)
	select {
	case event := <-w.events:
		return event.response, event.err
	case <-w.ended:
		return nil, statusError(ErrClosed)
	case <-w.stopped:
		return nil, statusError(ErrClosed)
	case <-ctx.Done():
		return nil, contextError(ctx)
	}
}

// Stop ends the watch: every Next returns ErrClosed. Stopping twice is fine.
func (w *Watcher) Stop() {
	w.stop.Do(func() {
		runtime.SetFinalizer(w, nil)
		close(w.stopped)
		w.queue.stop()
	})
	<-w.ended
}
