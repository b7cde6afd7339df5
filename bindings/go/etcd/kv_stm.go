package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"errors"
	"sync"
)

// Update reads a key, passes its value to change, and stores the result unless the key has changed meanwhile. It returns what
// was stored. nil stands for a missing key: change gets it, and returns it to delete the key. An empty value is an empty slice
// that is not nil. The key keeps its lease. Conflicts, errors and options are as for Transact.
func (kv KV) Update(ctx context.Context, key string, change func(value []byte) ([]byte, error), options ...OpOption) ([]byte, error) {
	if change == nil {
		return nil, &Error{Status: ErrInvalidArgument, Message: "change: is nil"}
	}
	var stored []byte
	_, err := kv.Transact(ctx, func(stm *STM) error {
		current, err := stm.Get(key)
		if err != nil {
			return err
		}
		var value []byte
		if current != nil {
			value = current.Value
		}
		if stored, err = change(value); err != nil {
			return err
		}
		if stored == nil {
			stm.Delete(key)
		} else {
			stm.Put(key, string(stored))
		}
		return nil
	}, options...)
	if err != nil {
		return nil, err
	}
	return stored, nil
}

// Transact runs apply, and commits its writes together if none of the keys that it has read has changed. After such a conflict it
// pauses and runs apply again, until ctx ends. So apply, which runs on the caller's goroutine, should have no other effect than
// to set variables. If it returns an error or panics, nothing is written, and the caller gets that error or panic.
//
// With Config.CombineUpdates, apply may read the uncommitted result of another update, whose revisions and version are 0. Then its
// error or panic, too, waits for that commit. After a conflict apply runs again. Any other failure of the commit takes the place of
// its error, but not of its panic.
//
// The only option is WithFence. The response has the revision of the writes; without writes nothing is sent, no lock is checked,
// and the revision is that of the reads. A commit with the outcome MaybeApplied is reported and never repeated: see Config.Receipts.
func (kv KV) Transact(ctx context.Context, apply func(stm *STM) error, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	lock := a.fence(options)
	if apply == nil {
		a.refuse("apply: is nil")
	}
	var c *C.etcd_kv_stm
	err := kv.client.direct(&a, func(cErr cError) C.etcd_status { return C.etcd_kv_stm_new(kv.client.c, lock, &c, cErr) })
	if err != nil {
		return nil, err
	}
	defer inTurn(func() { C.etcd_kv_stm_free(c) })
	commit := func() (*KVResponse, error) {
		return kv.client.request(ctx, &a, func(context cContext, response cResponse, cErr cError) C.etcd_status {
			return C.etcd_kv_stm_commit(c, context, response, cErr)
		}, func(context cContext) cFuture { return C.etcd_kv_stm_commit_async(c, context) })
	}
	confirm := func() (err error) {
		var isTentative C.bool
		inTurn(func() { isTentative = C.etcd_kv_stm_discard(c) })
		if isTentative {
			_, err = commit()
		}
		return err
	}
	for {
		stm := &STM{handle: own(kv.client, c, func(*C.etcd_kv_stm) {}), ctx: ctx} // all runs share the object
		refusal, err := confirmRefusal(func() error { return stm.run(apply) }, confirm)
		if refusal != nil {
			return nil, refusal
		}
		var response *KVResponse
		if err == nil {
			response, err = commit()
		}
		if !errors.Is(err, ErrCondition) {
			return response, err
		}
	}
}

// Passes on an error of run only if confirm succeeds. Otherwise err is that of confirm. A panic is dropped only for another run.
func confirmRefusal(run, confirm func() error) (refusal, err error) {
	hasSucceeded := false
	defer func() {
		if hasSucceeded {
			return
		}
		if err = confirm(); err != nil {
			refusal = nil
		}
		if errors.Is(err, ErrCondition) {
			_ = recover() // only here, so that any other panic keeps its stack
		}
	}()
	refusal = run()
	hasSucceeded = refusal == nil
	return refusal, nil
}

// STM has the reads and writes of one run of the function of KV.Transact, for any number of goroutines. When that function has
// returned, Get fails with ErrClosed, and Put and Delete do nothing.
//
// After a failure of any of its methods, the run writes nothing, even if the function returns nil.
type STM struct {
	handle *handle[*C.etcd_kv_stm]
	ctx    context.Context

	once    sync.Once
	failure error // the first; the library does not learn of those that arise in Go
}

// Get reads a key, and returns nil if it is missing. All reads see one revision, that of the first, and the run's own writes,
// whose revisions, version and lease are 0. Return its error from the function. That is ErrCondition if the revision was
// compacted, and the function then runs again.
func (s *STM) Get(key string) (found *KeyValue, err error) {
	err = s.step(func(stm *C.etcd_kv_stm, a *arguments) (err error) {
		found, err = firstKeyValue(s.handle.client.request(s.ctx, a, func(context cContext, response cResponse, cErr cError) C.etcd_status {
			return C.etcd_kv_stm_get(stm, context, borrow(key), size(key), response, cErr)
		}, func(context cContext) cFuture {
			return C.etcd_kv_stm_get_async(stm, context, borrow(key), size(key))
		}))
		return err
	})
	return found, err
}

// Put sets a key at the commit. The key keeps its lease, unless there is WithLease or WithTTL, or the run has deleted it before.
// Transact reports invalid arguments.
func (s *STM) Put(key, value string, options ...OpOption) {
	s.step(func(stm *C.etcd_kv_stm, a *arguments) error {
		if cOptions := a.putOptions(options); a.err == nil {
			// The library remembers a failure, and the commit reports it with its reason.
			C.etcd_kv_stm_put(stm, borrow(key), size(key), borrow(value), size(value), cOptions)
		}
		return a.err
	})
}

// Delete deletes a key at the commit. Transact reports an invalid key.
func (s *STM) Delete(key string) {
	s.step(func(stm *C.etcd_kv_stm, a *arguments) error {
		C.etcd_kv_stm_delete(stm, a.copy(key), size(key))
		return nil
	})
}

func (s *STM) step(call func(*C.etcd_kv_stm, *arguments) error) error {
	return s.handle.use(func(stm *C.etcd_kv_stm) error {
		var a arguments
		defer a.free()
		err := call(stm, &a)
		if err != nil {
			s.once.Do(func() { s.failure = err })
		}
		return err
	})
}

// Returns nil if the commit is next.
func (s *STM) run(apply func(*STM) error) error {
	err := func() error {
		defer s.handle.close() // a goroutine that outlives the run must not reach the next one, or freed memory
		return apply(s)
	}()
	switch {
	case errors.Is(s.failure, ErrCondition):
		return nil // whatever apply has made of it, the commit writes nothing and begins the next run
	case err != nil:
		return err
	default:
		return s.failure
	}
}
