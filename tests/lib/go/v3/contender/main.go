// One process of the lock contest, with concurrency.Mutex.
// tests/faults/histories/locks/contender.c explains the arguments and the steps.
package main

import (
	"context"
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"golang.org/x/sys/unix"
)

const (
	checkEvery     = 5 * time.Millisecond
	checksPerTurn  = 40
	checksPerWrite = 20
	idleSessions   = 2
	idleTime       = 30 * time.Second
	requestTimeout = 5 * time.Second
)

type contender struct {
	client           *clientv3.Client
	number, keepFile string
	random           *rand.Rand
	idle             [idleSessions]*concurrency.Session
	idleUntil        [idleSessions]time.Time
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func now() int64 {
	var spec unix.Timespec
	return must(&spec, unix.ClockGettime(unix.CLOCK_BOOTTIME, &spec)).Nano() / 1000
}

func isAlive(session *concurrency.Session) bool {
	if session == nil {
		return false
	}
	select {
	case <-session.Done():
		return false
	default:
		return true
	}
}

func (c *contender) note(at int64, what string, id int64) {
	fmt.Println(c.number, at, what, id)
}

func (c *contender) mustKeep() bool {
	return unix.Access(c.keepFile, unix.F_OK) == nil
}

func (c *contender) writeFenced(fence clientv3.Cmp, token int64) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	_, _ = c.client.Txn(ctx).If(fence).Then(clientv3.OpPut("fenced", fmt.Sprint(token))).Commit()
}

func (c *contender) holdAndRelease(session *concurrency.Session, mutex *concurrency.Mutex) error {
	fence := mutex.IsOwner()
	token := fence.GetCompare().GetCreateRevision()
	c.note(now(), "acquired", token)
	for check := 0; check < checksPerTurn || c.mustKeep(); check++ {
		before := now()
		if !isAlive(session) {
			c.note(now(), "lost", token)
			break
		}
		if check < checksPerTurn {
			c.note(before, "held", token)
		} else {
			c.note(before, "kept", token)
		}
		if check%checksPerWrite == 0 {
			go c.writeFenced(fence, token)
		}
		time.Sleep(checkEvery)
	}
	go c.writeFenced(fence, token)
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	err := mutex.Unlock(ctx)
	go c.writeFenced(fence, token)
	return err
}

func (c *contender) takeTurn(session *concurrency.Session) error {
	// Mutex.Lock does not notice the end of its session by itself.
	ctx := session.Ctx()
	if c.random.Intn(8) == 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, 2*time.Millisecond<<c.random.Intn(11))
		defer cancel()
	}
	mutex := concurrency.NewMutex(session, "lock")
	if err := mutex.Lock(ctx); err != nil {
		return err
	}
	return c.holdAndRelease(session, mutex)
}

func (c *contender) setAside(session *concurrency.Session) bool {
	for i, old := range c.idle {
		if time.Now().Before(c.idleUntil[i]) {
			continue
		}
		if old != nil {
			old.Orphan()
		}
		c.idle[i], c.idleUntil[i] = session, time.Now().Add(idleTime)
		c.note(now(), "gave-up", int64(session.Lease()))
		return true
	}
	return false
}

// The lease is granted separately, because the context of NewSession would also limit the session.
func (c *contender) newSession(ttl int) (*concurrency.Session, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	lease, err := c.client.Grant(ctx, int64(ttl))
	if err != nil {
		return nil, err
	}
	return concurrency.NewSession(c.client, concurrency.WithLease(lease.ID), concurrency.WithTTL(ttl))
}

func main() {
	ttl, seed := must(strconv.Atoi(os.Args[3])), must(strconv.ParseInt(os.Args[4], 10, 64))
	client := must(clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[2], ","), Logger: zap.NewNop()}))
	c := contender{client: client, number: os.Args[1], keepFile: os.Args[5], random: rand.New(rand.NewSource(seed))}
	var session *concurrency.Session
	for {
		var err error
		if !isAlive(session) {
			session, err = c.newSession(ttl)
		}
		if err == nil {
			err = c.takeTurn(session)
		}
		if err == nil {
			continue
		}
		if isAlive(session) && c.setAside(session) {
			session = nil
		}
		time.Sleep(100 * time.Millisecond)
	}
}
