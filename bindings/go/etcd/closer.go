//go:build cgo

package etcd

import (
	"context"
	"sync/atomic"
)

// A closer makes every Close or Unlock of an object wait for the first, which has to reach etcd. A program that exits after a later
// one would otherwise leave its keys behind.
type closer struct {
	owner    *closer // of the session or client that also ends this object; nil for a client
	begun    atomic.Bool
	finished chan struct{}
}

func newCloser(owner *closer) *closer { return &closer{owner: owner, finished: make(chan struct{})} }

// Runs end: at once for the first caller, and for the others when that one has returned.
func (c *closer) run(ctx context.Context, end func(isFirst bool) error) error {
	isFirst := c.begun.CompareAndSwap(false, true)
	if isFirst {
		defer close(c.finished)
	} else if !c.await(ctx) {
		return contextError(ctx)
	}
	err := end(isFirst)
	// It may have failed because an owner is being closed, which then does the work.
	for owner := c.owner; err != nil && owner != nil; owner = owner.owner {
		owner.await(ctx)
	}
	return err
}

// Waits while the first caller is at work. Returns false if ctx has ended before.
func (c *closer) await(ctx context.Context) bool {
	// The first caller may be waiting for a hook.
	if !c.begun.Load() || isClosed(c.finished) || isInsideHook() {
		return true
	}
	select {
	case <-c.finished:
		return true
	case <-ctx.Done():
		return false
	}
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}
