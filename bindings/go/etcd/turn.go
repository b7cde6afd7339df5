//go:build cgo

package etcd

import (
	"runtime"
	"sync/atomic"
	"time"
)

// Even a call of C that never waits for etcd can meet a lock whose holder has lost its processor. Go then starts a thread for the next
// goroutine, which meets the same lock, and so on for hundreds. So only a few more goroutines than can run make such calls at once.
var turns = make(semaphore, runtime.GOMAXPROCS(0)+4)

// A hook runs within a call of C. One that takes longer than this is probably waiting, and gives up the turn.
const hookPatience = time.Millisecond

// A turn is one goroutine's leave to make brief calls of C. Its holder must not wait for etcd or for another turn.
type turn struct{ isHeld atomic.Bool }

// Does not heed a context: the wait is as short as that for a processor, and a release must begin even if its context has ended.
func (t *turn) begin() {
	if !turns.tryEnter() {
		if isInsideHook() {
			return // it has a thread already, which it should not keep for longer
		}
		turns <- struct{}{}
	}
	t.isHeld.Store(true)
}

// May be called twice, and by any goroutine.
func (t *turn) end() {
	if t.isHeld.Swap(false) {
		turns.leave()
	}
}

func inTurn(calls func()) {
	var t turn
	t.begin()
	defer t.end()
	calls()
}
