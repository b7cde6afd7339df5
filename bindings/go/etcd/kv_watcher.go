package etcd

// #include <etcd_client.h>
import "C"

import "context"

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
	handle       *handle[*C.etcd_kv_watcher]
	prevKV       bool
	lastRevision *int64 // set when the handle is closed
}

// Watcher makes a watcher, and returns at once. A watch from now on misses no later write of this client, and no write of another
// client that follows Ready.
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
	lastRevision := new(int64)
	w := &KVWatcher{lastRevision: lastRevision, handle: own(kv.client, c, func(watcher *C.etcd_kv_watcher) {
		*lastRevision = int64(C.etcd_kv_watcher_revision(watcher))
		C.etcd_kv_watcher_free(watcher)
	})}
	for _, option := range options {
		w.prevKV = w.prevKV || option.name == WithPrevKV().name
	}
	return w, nil
}

// Ready waits until etcd has accepted the watch, after which no change is missed.
func (w *KVWatcher) Ready(ctx context.Context) error {
	return w.handle.do(w.handle.client.waiting(ctx), func(watcher *C.etcd_kv_watcher, context cContext) cFuture {
		return C.etcd_kv_watcher_ready_async(watcher, context)
	}, takeStatus)
}

// Next waits for changes; a second call at the same time fails with ErrBusy. Compacted, FutureRevision and ErrClosed are final.
// After other errors, the end of ctx among them, the next call continues without a gap. Error.Transient says whether
// waiting can cure an error.
func (w *KVWatcher) Next(ctx context.Context) (*WatchResponse, error) {
	var events *C.etcd_kv_events
	err := w.handle.do(w.handle.client.waiting(ctx), func(watcher *C.etcd_kv_watcher, context cContext) cFuture {
		return C.etcd_kv_watcher_next_async(watcher, context)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_kv_events(future, &events, cErr)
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
	watcher := w.handle.acquire()
	defer w.handle.release()
	if watcher == nil {
		return *w.lastRevision
	}
	return int64(C.etcd_kv_watcher_revision(watcher))
}

// Stop ends the watch: waiting and later calls fail with ErrClosed. Stopping twice is fine.
func (w *KVWatcher) Stop() { inTurn(w.handle.close) }
