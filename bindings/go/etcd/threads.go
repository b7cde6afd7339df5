//go:build cgo

package etcd

import (
	"context"
	"sync"
)

const (
	mostThreads  = 24
	spareThreads = 8
)

// A threadLimit bounds the calls that have no future in C, and so take a thread while they wait. Go ends a process at 10,000 threads.
//
// Each kind of call may take one thread, and all kinds share a few spare ones. So calls that hang, such as those to one member, do
// not keep the other kinds waiting.
type threadLimit struct {
	all, spare semaphore

	lock  sync.Mutex
	kinds map[string]*callKind // only those that have calls
}

type callKind struct {
	first semaphore
	calls int
}

func newThreadLimit() *threadLimit {
	return &threadLimit{all: make(semaphore, mostThreads), spare: make(semaphore, spareThreads), kinds: map[string]*callKind{}}
}

// Runs call when it is its turn, unless ctx ends before.
func (l *threadLimit) run(ctx context.Context, name string, call func() error) error {
	// The library refuses to block in a hook, whose own call may have the thread that this one would wait for.
	if isInsideHook() {
		return call()
	}
	kind := l.join(name)
	defer l.leave(name, kind)
	place := kind.first
	if !place.tryEnter() {
		select {
		case place <- struct{}{}:
		case l.spare <- struct{}{}:
			place = l.spare
		case <-ctx.Done():
			return notSent(ctx)
		}
	}
	defer place.leave()
	if !l.all.enter(ctx) {
		return notSent(ctx)
	}
	defer l.all.leave()
	return call()
}

func notSent(ctx context.Context) error {
	err := contextError(ctx)
	err.Message += ": the call was not sent, because earlier ones have not returned"
	return err
}

func (l *threadLimit) join(name string) *callKind {
	l.lock.Lock()
	defer l.lock.Unlock()
	kind := l.kinds[name]
	if kind == nil {
		kind = &callKind{first: make(semaphore, 1)}
		l.kinds[name] = kind
	}
	kind.calls++
	return kind
}

func (l *threadLimit) leave(name string, kind *callKind) {
	l.lock.Lock()
	defer l.lock.Unlock()
	if kind.calls--; kind.calls == 0 {
		delete(l.kinds, name)
	}
}
