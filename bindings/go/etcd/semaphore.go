//go:build cgo

package etcd

import "context"

// How many snapshots of a client, and how many lookups of the process, run at once. They have no future in C, and so take a thread
// each. Go ends a process at 10,000 threads.
const mostBlockingCalls = 12

// The capacity of a semaphore is the number of places. Waiters are served in order.
type semaphore chan struct{}

// Makes a call when there is a place for it, unless ctx ends before.
func (s semaphore) run(ctx context.Context, call func() error) error {
	if !s.enter(ctx) {
		err := contextError(ctx)
		err.Message += ": the call was not sent, because earlier ones have not returned"
		return err
	}
	defer s.leave()
	return call()
}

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
