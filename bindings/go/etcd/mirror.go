package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"runtime"
	"time"
	"unsafe"
)

// Mirror is a copy in memory of all keys below a prefix. It follows etcd through failures and compactions, and is for any number
// of goroutines. Close it; one that is forgotten is closed when the garbage collector finds it.
type Mirror struct {
	resource
	c      *C.etcd_mirror // nil after Close, which the accessors accept
	client *Client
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
	m := &Mirror{resource: resource{closed: make(chan struct{})}, c: mirror, client: c, prefix: prefix}
	runtime.SetFinalizer(m, (*Mirror).Close)
	return m, nil
}

// Sync waits until the mirror has all that was committed before this call.
func (m *Mirror) Sync(ctx context.Context) error { return m.Wait(ctx, -1) }

// Wait waits until the mirror has a revision, such as that of your own write. 0 waits for the first state.
func (m *Mirror) Wait(ctx context.Context, revision int64) error {
	return m.block(ctx, func(context cContext, cErr cError) C.etcd_status {
		return C.etcd_mirror_wait(m.c, context, C.int64_t(revision), cErr)
	})
}

// Get is KV.Get from memory; the key includes the prefix. It fails with ErrNotReady before the first state.
func (m *Mirror) Get(key string, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	cOptions := a.getOptions(options)
	var response *C.etcd_kv_response
	err := m.use(func() error {
		return m.client.direct(&a, func(cErr cError) C.etcd_status {
			return C.etcd_mirror_get(m.c, borrow(key), size(key), cOptions, &response, cErr)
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
	m.users.RLock()
	var value []byte
	length := C.etcd_mirror_value(m.c, borrow(key), size(key), nil, 0)
	for length > C.int64_t(len(value)) { // again if the value has grown meanwhile
		value = make([]byte, length)
		length = C.etcd_mirror_value(m.c, borrow(key), size(key), (*C.char)(unsafe.Pointer(&value[0])), C.size_t(length))
	}
	m.users.RUnlock()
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

// Changed waits until a key has changed after the known revision, and returns the revision for the next call. 0 waits for the
// first state. Where several goroutines follow one mirror, each also compares Replacements before it waits.
func (m *Mirror) Changed(ctx context.Context, known int64) (int64, error) {
	var revision C.int64_t
	err := m.block(ctx, func(context cContext, cErr cError) C.etcd_status {
		return C.etcd_mirror_changed(m.c, context, C.int64_t(known), &revision, cErr)
	})
	return int64(revision), err
}

// Revision is that up to which the mirror has all changes. It is 0 before the first state and after Close.
func (m *Mirror) Revision() int64 {
	m.users.RLock()
	defer m.users.RUnlock()
	return int64(C.etcd_mirror_revision(m.c))
}

// Replacements counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones.
func (m *Mirror) Replacements() int64 {
	m.users.RLock()
	defer m.users.RUnlock()
	return int64(C.etcd_mirror_replacements(m.c))
}

// Age is the time since the mirror was last known to be current, which stays below 5 s while it is connected. ok is false before
// the first state and after Close.
func (m *Mirror) Age() (age time.Duration, ok bool) {
	m.users.RLock()
	defer m.users.RUnlock()
	age = duration(C.etcd_mirror_age_ms(m.c))
	return age, age >= 0
}

// Close frees the mirror: waiting and later calls fail with ErrClosed. Closing twice is fine.
func (m *Mirror) Close() {
	m.close(func() {
		C.etcd_mirror_free(m.c)
		m.c = nil
	})
}
