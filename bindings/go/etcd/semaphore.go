//go:build cgo

package etcd

import "context"

// The capacity of a semaphore is the number of places. Waiters are served in order.
type semaphore chan struct{}

// Returns false if ctx has ended before a place was free.
func (s semaphore) enter(ctx context.Context) bool {
	if s.tryEnter() {
		return true
	}
	select {
	case s <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (s semaphore) tryEnter() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s semaphore) leave() { <-s }
