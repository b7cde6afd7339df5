package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"time"
	"unsafe"
)

// Mirror is a copy in memory of all keys below a prefix. It follows etcd through failures and compactions, and is for any number
// of goroutines. Close it; one that is forgotten is closed when the garbage collector finds it.
type Mirror struct {
	handle *handle[*C.etcd_mirror] // the accessors accept the nil of a closed one
	prefix string
}

// Mirror starts a mirror, and returns at once: Sync waits for its keys.
func (c *Client) Mirror(prefix string) (*Mirror, error) {
	var a arguments
	defer a.free()
	var mirror *C.etcd_mirror
	err := c.direct(&a, func(cErr cError) C.etcd_status {
		return C.etcd_mirror_new(c.c, a.copy(prefix), size(prefix), &mirror, cErr)
	})
	if err != nil {
		return nil, err
	}
	return &Mirror{own(c, mirror, func(mirror *C.etcd_mirror) { C.etcd_mirror_free(mirror) }), prefix}, nil
}

// Sync waits until the mirror has all that was committed before this call.
func (m *Mirror) Sync(ctx context.Context) error { return m.Wait(ctx, -1) }

// Wait waits until the mirror has a revision, such as that of your own write. 0 waits for the first state.
func (m *Mirror) Wait(ctx context.Context, revision int64) error {
	return m.handle.do(m.handle.client.waiting(ctx), func(mirror *C.etcd_mirror, context cContext) cFuture {
		return C.etcd_mirror_wait_async(mirror, context, C.int64_t(revision))
	}, takeStatus)
}

// Get is KV.Get from memory; the key includes the prefix. It fails with ErrNotReady before the first state.
func (m *Mirror) Get(key string, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	cOptions := a.getOptions(options)
	var response *C.etcd_kv_response
	err := m.handle.use(func(mirror *C.etcd_mirror) error {
		return m.handle.client.directNow(&a, func(cErr cError) C.etcd_status {
			return C.etcd_mirror_get(mirror, borrow(key), size(key), cOptions, &response, cErr)
		})
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_kv_response_free(response)
	return copyKVResponse(response), nil
}

// Value is a faster Get for the value of one key. It is nil if the key is missing, and not nil if its value is empty.
func (m *Mirror) Value(key string) ([]byte, error) {
	mirror := m.handle.acquire()
	var value []byte
	length := C.etcd_mirror_value(mirror, borrow(key), size(key), nil, 0)
	for length > C.int64_t(len(value)) { // again if the value has grown meanwhile
		value = make([]byte, length)
		length = C.etcd_mirror_value(mirror, borrow(key), size(key), (*C.char)(unsafe.Pointer(&value[0])), C.size_t(length))
	}
	m.handle.release()
	switch {
	case length > 0:
		return value[:length], nil
	case length == 0:
		return []byte{}, nil
	case length == C.ETCD_MIRROR_MISSING:
		return nil, nil
	}
	item, err := firstKeyValue(m.Get(key)) // for the reason
	if item == nil {
		return nil, err
	}
	return item.Value, nil
}

// Map returns a copy of all keys and values at one revision. The keys include the prefix.
func (m *Mirror) Map() (map[string]string, error) {
	response, err := m.Get(m.prefix, WithPrefix())
	if err != nil {
		return nil, err
	}
	values := make(map[string]string, len(response.Kvs))
	for _, kv := range response.Kvs {
		values[string(kv.Key)] = string(kv.Value)
	}
	return values, nil
}

// Current is a linearizable read of the prefix from memory: Sync, and then Map. During an outage it waits until ctx ends.
func (m *Mirror) Current(ctx context.Context) (map[string]string, error) {
	if err := m.Sync(ctx); err != nil {
		return nil, err
	}
	return m.Map()
}

// Changed waits until a key has changed after the known revision, and returns the revision for the next call. 0 waits for the
// first state. Where several goroutines follow one mirror, each also compares Replacements before it waits.
//
// After an error the revision is 0, so keep the known one. A refusal by etcd, as of an old password, ends the wait but not the
// mirror: call again, unless the error is ErrClosed. That call waits for a change or for the next refusal.
func (m *Mirror) Changed(ctx context.Context, known int64) (int64, error) {
	var revision C.int64_t
	err := m.handle.do(m.handle.client.waiting(ctx), func(mirror *C.etcd_mirror, context cContext) cFuture {
		return C.etcd_mirror_changed_async(mirror, context, C.int64_t(known))
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_revision(future, &revision, cErr)
	})
	return int64(revision), err
}

// Revision is that up to which the mirror has all changes. It is 0 before the first state and after Close.
func (m *Mirror) Revision() int64 {
	defer m.handle.release()
	return int64(C.etcd_mirror_revision(m.handle.acquire()))
}

// Replacements counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones.
func (m *Mirror) Replacements() int64 {
	defer m.handle.release()
	return int64(C.etcd_mirror_replacements(m.handle.acquire()))
}

// Age is the time since the mirror was last known to be current, which stays below Config.MaxMirrorAge while it is connected.
// ok is false before the first state and after Close.
func (m *Mirror) Age() (age time.Duration, ok bool) {
	defer m.handle.release()
	age = duration(C.etcd_mirror_age_ms(m.handle.acquire()))
	return age, age >= 0
}

// Close frees the mirror: waiting and later calls fail with ErrClosed. Closing twice is fine.
func (m *Mirror) Close() { inTurn(m.handle.close) }
