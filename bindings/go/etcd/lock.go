package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"errors"
	"time"
)

// Lock is an acquired lock, and its holder is the leader of an election of that name. It is held until it is unlocked or lost, or
// its session or client is closed. It excludes those of clientv3's concurrency package and etcdctl. For any number of goroutines.
type Lock struct {
	*lifetime
	handle   *handle[*C.etcd_lock]
	key      string
	revision int64
}

// LockOptions are those of Client.Lock; nil means the defaults.
type LockOptions struct {
	Value  string        // what Holder and Observe show, such as a leader's address
	TTL    time.Duration // by which the lock may outlast the process; 0: 60 s
	NoWait bool          // fail with ErrLocked if the lock is held, or for a reader if a writer holds it or waits for it
}

// Lock waits for a lock, with a session of its own. Waiters are served in order. ctx limits only this call, and a call that fails
// holds nothing.
func (c *Client) Lock(ctx context.Context, name string, options *LockOptions) (lock *Lock, err error) {
	return c.acquireLock(ctx, name, options, 0)
}

// LockShared is like Lock, but asks as a reader. Readers hold the lock together, and wait only for the writers that asked before
// them. There is no upgrade: a reader that also asks as a writer waits for itself.
func (c *Client) LockShared(ctx context.Context, name string, options *LockOptions) (*Lock, error) {
	return c.acquireLock(ctx, name, options, C.ETCD_LOCK_SHARED)
}

func (c *Client) acquireLock(ctx context.Context, name string, options *LockOptions, flags C.etcd_lock_flags) (lock *Lock, err error) {
	if options == nil {
		options = &LockOptions{}
	}
	if options.NoWait {
		flags |= C.ETCD_LOCK_NO_WAIT
	}
	var a arguments
	ttl := a.ttl(options.TTL)
	if a.err != nil {
		return nil, a.err
	}
	value := options.Value
	err = c.do(c.waiting(ctx), func(context cContext) cFuture {
		return C.etcd_client_lock_with_flags_async(c.c, context, borrow(name), size(name), borrow(value), size(value), ttl, flags)
	}, func(future cFuture, cErr cError) (status C.etcd_status) {
		lock, status = c.takeLock(future, c.closer, cErr)
		return status
	})
	return lock, err
}

// WithLock runs a job under a lock, and releases the lock even if the job panics or ctx has ended. The job's context is that of
// Lock.Context. If the lock was lost, errors.Is matches the result with ErrLeaseLost and the job's error, but never with
// context.Canceled. Otherwise the result is the job's error, or else that of Unlock.
func (c *Client) WithLock(ctx context.Context, name string, options *LockOptions, job func(context.Context, *Lock) error) (err error) {
	return c.withLock(ctx, name, options, 0, job)
}

// WithLockShared is like WithLock, but asks as a reader, as LockShared does.
func (c *Client) WithLockShared(ctx context.Context, name string, options *LockOptions, job func(context.Context, *Lock) error) error {
	return c.withLock(ctx, name, options, C.ETCD_LOCK_SHARED, job)
}

func (c *Client) withLock(ctx context.Context, name string, options *LockOptions, flags C.etcd_lock_flags, job func(context.Context, *Lock) error) (err error) {
	lock, err := c.acquireLock(ctx, name, options, flags)
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.Background(), c.closeTimeout)
		defer cancel()
		released := lock.Unlock(ctx)
		if err == nil {
			err = released
		} else if errors.Is(released, ErrLeaseLost) || errors.Is(err, ErrLeaseLost) {
			err = lostDuringJob{err}
		}
	}()
	held, cancel := lock.Context(ctx)
	defer cancel()
	return job(held, lock)
}

// It has no Unwrap, through which errors.Is would find a cancellation and take the loss for a clean shutdown.
type lostDuringJob struct{ job error }

func (e lostDuringJob) Error() string {
	if errors.Is(e.job, ErrLeaseLost) {
		return e.job.Error()
	}
	return "the lock was lost, and the job failed: " + e.job.Error()
}

func (e lostDuringJob) Is(target error) bool {
	if target == context.Canceled || target == ErrCanceled {
		return false
	}
	return target == ErrLeaseLost || errors.Is(e.job, target)
}

func (e lostDuringJob) As(target any) bool { return errors.As(e.job, target) }

func (c *Client) takeLock(future cFuture, owner *closer, cErr cError) (*Lock, C.etcd_status) {
	var lock *C.etcd_lock
	if status := C.etcd_future_take_lock(future, &lock, cErr); status != C.ETCD_OK {
		return nil, status
	}
	var length C.size_t
	key := C.etcd_lock_key(lock, &length)
	l := &Lock{key: string(goBytes(key, length)), revision: int64(C.etcd_lock_revision(lock))}
	l.handle = own(c, lock, func(lock *C.etcd_lock) { C.etcd_lock_free(lock) })
	var status C.etcd_status
	l.lifetime, status = newLifetime(l.handle, owner, C.etcd_lock_context(lock, nil),
		func(lock *C.etcd_lock) C.etcd_status { return C.etcd_lock_status(lock) })
	if status != C.ETCD_OK {
		return nil, status
	}
	return l, status
}

// The C object, which stays valid until the arguments are freed.
func (a *arguments) lock(lock *Lock) *C.etcd_lock {
	if lock == nil {
		a.refuse("lock: is nil")
		return nil
	}
	a.frees = append(a.frees, lock.handle.release)
	return lock.handle.acquire()
}

// Key is the key that stands for this holder.
func (l *Lock) Key() string { return l.key }

// Revision rises from writer to writer, so other systems can use it as a fencing token. A reader's is no such token, because other
// readers hold the lock with other revisions.
func (l *Lock) Revision() int64 { return l.revision }

// SetValue publishes another value, or fails with ErrLeaseLost.
func (l *Lock) SetValue(ctx context.Context, value string) error {
	return l.handle.do(ctx, func(lock *C.etcd_lock, context cContext) cFuture {
		return C.etcd_lock_set_value_async(lock, context, borrow(value), size(value))
	}, takeStatus)
}

// Unlock releases the lock. If the call fails, as with a ctx that has ended, that happens in the background. ErrLeaseLost says
// that the lock had been lost or released before. It waits for an Unlock, or a Close of its session or client, that has begun.
func (l *Lock) Unlock(ctx context.Context) error {
	return l.closer.run(ctx, func(bool) error {
		return l.handle.do(ctx, func(lock *C.etcd_lock, context cContext) cFuture {
			return C.etcd_lock_release_async(lock, context)
		}, takeStatus)
	})
}

// Holder returns the key-value of a lock's holder, or nil if nobody holds it. Of several readers, it is that of the oldest.
func (c *Client) Holder(ctx context.Context, name string) (*KeyValue, error) {
	var a arguments
	defer a.free()
	return firstKeyValue(c.keyValues(ctx, &a, func(context cContext) cFuture {
		return C.etcd_lock_holder_async(c.c, context, a.copy(name), size(name))
	}))
}

// Observe is like Holder, but waits until the holder or its value differs from known, the last result. With nil, it waits until
// somebody holds the lock. It may skip holders in between.
func (c *Client) Observe(ctx context.Context, name string, known *KeyValue) (*KeyValue, error) {
	var revision C.int64_t
	if known != nil {
		revision = C.int64_t(known.ModRevision)
	}
	var a arguments
	defer a.free()
	return firstKeyValue(c.keyValues(c.waiting(ctx), &a, func(context cContext) cFuture {
		return C.etcd_lock_observe_async(c.c, context, a.copy(name), size(name), revision)
	}))
}

func firstKeyValue(response *KVResponse, err error) (*KeyValue, error) {
	if err != nil || len(response.Kvs) == 0 {
		return nil, err
	}
	return response.Kvs[0], nil
}
