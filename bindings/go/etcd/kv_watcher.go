package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"runtime"
)

// EventType is the kind of a change.
type EventType int32

const (
	EventTypePut    EventType = C.ETCD_EVENT_PUT
	EventTypeDelete EventType = C.ETCD_EVENT_DELETE // also when the key's lease ends
)

func (t EventType) String() string {
	if t == EventTypeDelete {
		return "DELETE"
	}
	return "PUT"
}

// KVEvent is a change of a key.
type KVEvent struct {
	Type   EventType
	Kv     *KeyValue // after a delete, only Key and ModRevision
	PrevKv *KeyValue // with WithPrevKV; nil if the key was missing or its history is compacted
}

// WatchResponse has all changes of one or more revisions, in order.
type WatchResponse struct {
	Events   []*KVEvent
	Revision int64 // up to which all changes were delivered
	IsState  bool  // the events are all watched keys, and replace what was known before

	err error
}

// Err is the error that ends the channel of KV.Watch, or nil.
func (r WatchResponse) Err() error { return r.err }

// KVWatcher watches a key or range. Stop it; one that is forgotten is stopped when the garbage collector finds it.
type KVWatcher struct {
	resource
	c            *C.etcd_kv_watcher
	client       *Client
	prevKV       bool
	lastRevision int64 // set by Stop
}

// Watcher makes a watcher. The watch begins with Ready or the first Next.
func (kv KV) Watcher(key string, options ...OpOption) (*KVWatcher, error) {
	var a arguments
	defer a.free()
	cOptions := a.watcherOptions(options)
	var c *C.etcd_kv_watcher
	err := kv.client.direct(&a, func(cErr cError) C.etcd_status {
		return C.etcd_kv_watcher_new(kv.client.c, a.copy(key), size(key), cOptions, &c, cErr)
	})
	if err != nil {
		return nil, err
	}
	w := &KVWatcher{resource: resource{closed: make(chan struct{})}, c: c, client: kv.client}
	for _, option := range options {
		w.prevKV = w.prevKV || option.name == WithPrevKV().name
	}
	runtime.SetFinalizer(w, (*KVWatcher).Stop)
	return w, nil
}

// Ready waits until etcd has accepted the watch, after which no change is missed.
func (w *KVWatcher) Ready(ctx context.Context) error {
	return w.block(ctx, func(context cContext, cErr cError) C.etcd_status {
		return C.etcd_kv_watcher_ready(w.c, context, cErr)
	})
}

// Next waits for changes; a second call at the same time fails with ErrBusy. Compacted, FutureRevision and ErrClosed are final.
// After other errors, the end of ctx among them, the next call continues without a gap.
func (w *KVWatcher) Next(ctx context.Context) (*WatchResponse, error) {
	var events *C.etcd_kv_events
	err := w.use(func() error {
		return w.client.do(w.client.waiting(ctx), func(context cContext) cFuture {
			return C.etcd_kv_watcher_next_async(w.c, context)
		}, func(future cFuture, cErr cError) C.etcd_status {
			return C.etcd_future_take_kv_events(future, &events, cErr)
		})
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_kv_events_free(events)
	return copyEvents(events, w.prevKV), nil
}

// Revision is that up to which all changes were delivered, also after Stop. Resume with WithRev(Revision() + 1).
// It is 0 until the watch has begun.
func (w *KVWatcher) Revision() int64 {
	w.users.RLock()
	defer w.users.RUnlock()
	if w.c == nil {
		return w.lastRevision
	}
	return int64(C.etcd_kv_watcher_revision(w.c))
}

// Stop ends the watch: waiting and later calls fail with ErrClosed. Stopping twice is fine.
func (w *KVWatcher) Stop() {
	w.users.RLock()
	if w.c != nil {
		C.etcd_kv_watcher_stop(w.c, 0) // ends the calls for which close waits
	}
	w.users.RUnlock()
	w.close(func() {
		w.lastRevision = int64(C.etcd_kv_watcher_revision(w.c))
		C.etcd_kv_watcher_free(w.c)
		w.c = nil
	})
}
