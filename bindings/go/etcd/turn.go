//go:build cgo

package etcd

import "runtime"

// Even a call of C that never waits for etcd can meet a lock whose holder has lost its processor. Go then starts a thread for the next
// goroutine, which meets the same lock, and so on for hundreds. So only a few more goroutines than can run make such calls at once.
var turns = make(semaphore, runtime.GOMAXPROCS(0)+4)

// A turn is one goroutine's leave to make brief calls of C. Its holder must not wait for etcd or for another turn.
//
// This does not heed a context: the wait is as short as that for a processor, and a release must begin even if its context has ended.
func beginTurn() { turns <- struct{}{} }

func endTurn() { turns.leave() }

func inTurn(calls func()) {
	beginTurn()
	defer endTurn()
	calls()
}
