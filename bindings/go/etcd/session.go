package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"time"
)

// Session is a lease that is renewed in the background until it is closed, detached or lost, or its client is closed. It counts
// as lost before etcd can let it expire. For any number of goroutines.
type Session struct {
	*lifetime
	handle *handle[*C.etcd_session]
	lease  LeaseID
}

// NewSession makes a session whose keys outlast the process by at most ttl; 0 means 60 s. ctx limits only this call.
func (c *Client) NewSession(ctx context.Context, ttl time.Duration) (*Session, error) {
	var a arguments
	cTTL := a.ttl(ttl)
	if a.err != nil {
		return nil, a.err
	}
	return c.session(ctx, func(context cContext) cFuture { return C.etcd_session_new_async(c.c, context, cTTL) })
}

// ResumeSession makes a session of an existing lease, or fails with LeaseNotFound.
func (c *Client) ResumeSession(ctx context.Context, lease LeaseID) (*Session, error) {
	return c.session(ctx, func(context cContext) cFuture { return C.etcd_session_resume_async(c.c, context, C.int64_t(lease)) })
}

func (c *Client) session(ctx context.Context, begin func(cContext) cFuture) (*Session, error) {
	s := &Session{}
	err := c.do(ctx, begin, func(future cFuture, cErr cError) C.etcd_status {
		var session *C.etcd_session
		status := C.etcd_future_take_session(future, &session, cErr)
		if status == C.ETCD_OK {
			s.handle = own(c, session, func(session *C.etcd_session) { C.etcd_session_free(session) })
			s.lease = LeaseID(C.etcd_session_lease(session))
			s.lifetime, status = newLifetime(s.handle, c.closer, C.etcd_session_context(session, nil),
				func(session *C.etcd_session) C.etcd_status { return C.etcd_session_status(session) })
		}
		return status
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

// Lease is the session's lease, for WithLease.
func (s *Session) Lease() LeaseID { return s.lease }

// Left is the time until the session counts as lost if no further renewal succeeds.
func (s *Session) Left() time.Duration {
	defer s.handle.release()
	return duration(C.etcd_session_left_ms(s.handle.acquire()))
}

// Close revokes the lease, which deletes its keys and releases its locks. If the call fails, that happens in the background.
// ErrLeaseLost says that the session had ended before. It waits for a Close of the session or its client that has begun.
func (s *Session) Close(ctx context.Context) error {
	return s.closer.run(ctx, func(bool) error {
		return s.handle.do(ctx, func(session *C.etcd_session, context cContext) cFuture {
			return C.etcd_session_close_async(session, context)
		}, takeStatus)
	})
}

// Detach stops the renewal, and leaves the lease with its keys and locks for ResumeSession.
func (s *Session) Detach() error {
	defer s.handle.release()
	return failure(C.etcd_session_detach(s.handle.acquire()), nil)
}

// Lock is like Client.Lock for a writer, on this session. The value may be empty. It excludes the session's other goroutines too.
func (s *Session) Lock(ctx context.Context, name, value string) (*Lock, error) {
	return s.lock(s.handle.client.waiting(ctx), name, value, 0)
}

// TryLock is like Lock, but fails with ErrLocked if the lock is held.
func (s *Session) TryLock(ctx context.Context, name, value string) (*Lock, error) {
	return s.lock(ctx, name, value, C.ETCD_LOCK_NO_WAIT)
}

// LockShared is like Lock, but asks as a reader, as Client.LockShared does. Goroutines that share a session can read together.
func (s *Session) LockShared(ctx context.Context, name, value string) (*Lock, error) {
	return s.lock(s.handle.client.waiting(ctx), name, value, C.ETCD_LOCK_SHARED)
}

// TryLockShared is like LockShared, but fails with ErrLocked if a writer holds the lock or waits for it.
func (s *Session) TryLockShared(ctx context.Context, name, value string) (*Lock, error) {
	return s.lock(ctx, name, value, C.ETCD_LOCK_SHARED|C.ETCD_LOCK_NO_WAIT)
}

func (s *Session) lock(ctx context.Context, name, value string, flags C.etcd_lock_flags) (lock *Lock, err error) {
	err = s.handle.do(ctx, func(session *C.etcd_session, context cContext) cFuture {
		return C.etcd_lock_acquire_with_flags_async(session, context, borrow(name), size(name), borrow(value), size(value), flags)
	}, func(future cFuture, cErr cError) (status C.etcd_status) {
		lock, status = s.handle.client.takeLock(future, s.closer, cErr)
		return status
	})
	return lock, err
}
