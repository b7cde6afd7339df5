//go:build cgo

package etcd

import (
	"context"
	"fmt"
	"sync"
	"time"
)

const (
	mostPendingMessages = 1000

	// A call returns after the messages so far, so that a program which then exits has logged why. But it does not wait for a log
	// that is further behind than this.
	logPatience = 100 * time.Millisecond
)

// A logger passes messages to Config.Log in order, on goroutines of its own, so that the library never waits for the program.
type logger struct {
	write func(LogLevel, string)

	lock      sync.Mutex
	pending   []logMessage // the first is being written
	discarded int
	isClosed  bool
}

type logMessage struct {
	level   LogLevel
	text    string
	added   time.Time
	written chan struct{}
}

// Called by the library, on any thread.
func (l *logger) add(level LogLevel, text string) {
	l.lock.Lock()
	defer l.lock.Unlock()
	switch {
	case l.isClosed:
	case len(l.pending) == mostPendingMessages:
		l.discarded++
	default:
		l.push(level, text)
	}
}

// The caller has the lock.
func (l *logger) push(level LogLevel, text string) {
	l.pending = append(l.pending, logMessage{level, text, time.Now(), make(chan struct{})})
	if len(l.pending) == 1 {
		go l.deliver(l.pending[0])
	}
}

// Each message has its own goroutine, which Config.Log may end with runtime.Goexit.
func (l *logger) deliver(message logMessage) {
	defer l.advance()
	l.write(message.level, message.text)
}

func (l *logger) advance() {
	l.lock.Lock()
	defer l.lock.Unlock()
	close(l.pending[0].written)
	l.pending[0] = logMessage{}
	if l.pending = l.pending[1:]; len(l.pending) > 0 {
		go l.deliver(l.pending[0])
	} else if l.discarded > 0 {
		l.push(LogWarn, fmt.Sprintf("%d log messages were discarded; make Config.Log faster, or lower Config.LogLevel", l.discarded))
		l.discarded = 0
	}
}

// Waits for the messages so far, until ctx ends or the oldest has waited for patience. l is nil without Config.Log.
func (l *logger) await(ctx context.Context, patience time.Duration) {
	if l == nil {
		return
	}
	l.lock.Lock()
	if len(l.pending) == 0 {
		l.lock.Unlock()
		return
	}
	oldest, latest := l.pending[0], l.pending[len(l.pending)-1]
	l.lock.Unlock()
	late := time.NewTimer(patience - time.Since(oldest.added))
	defer late.Stop()
	select {
	case <-latest.written:
	case <-late.C:
	case <-ctx.Done():
	}
}

// Waits as await does, and discards what is left.
func (l *logger) close(patience time.Duration) {
	if l == nil {
		return
	}
	l.await(context.Background(), patience)
	l.lock.Lock()
	defer l.lock.Unlock()
	l.isClosed, l.discarded = true, 0
	if len(l.pending) > 1 {
		l.pending = l.pending[:1]
	}
}
