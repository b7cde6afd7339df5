package etcd_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

// One client's objects, each of which keeps one key in etcd.
type holdings struct {
	client       *etcd.Client
	session      *etcd.Session
	lock         *etcd.Lock
	registration *etcd.Registration
}

type ending func(context.Context, holdings) error

var (
	closeClient       ending = func(_ context.Context, h holdings) error { return h.client.Close() }
	closeSession      ending = func(ctx context.Context, h holdings) error { return h.session.Close(ctx) }
	unlock            ending = func(ctx context.Context, h holdings) error { return h.lock.Unlock(ctx) }
	closeRegistration ending = func(ctx context.Context, h holdings) error { return h.registration.Close(ctx) }
)

func hold(t *testing.T, config etcd.Config) (h holdings) {
	ctx := testContext(t)
	h.client = clientWith(t, config)
	h.session = try(h.client.NewSession(ctx, 0)).ok(t)
	h.lock = try(h.session.Lock(ctx, "lock", "")).ok(t)
	h.registration = try(h.client.Register("registration", "", 0)).ok(t)
	wantError(t, h.registration.Wait(ctx), nil)
	return h
}

// Holds back what a client sends while its way is stalled.
type stallingConn struct {
	net.Conn
	way *stallingWay
}

type stallingWay struct {
	isStalled atomic.Bool
	resumed   chan struct{}
}

func (c stallingConn) Write(data []byte) (int, error) {
	if c.way.isStalled.Load() {
		<-c.way.resumed
	}
	return c.Conn.Write(data)
}

func (w *stallingWay) dial(ctx context.Context, request etcd.DialRequest) (net.Conn, bool, error) {
	conn, err := new(net.Dialer).DialContext(ctx, request.Network, request.Address)
	return stallingConn{conn, w}, false, err
}

func TestV3ALaterCloseWaitsForTheFirst(t *testing.T) {
	hasLockEnded := func(h holdings) bool { return h.lock.Err() != nil }
	hasRegistrationEnded := func(h holdings) bool { return h.registration.SetValue("") != nil }
	for name, test := range map[string]struct {
		first, later ending
		hasBegun     func(holdings) bool
		want         error // of the later one
		keysLeft     int64
	}{
		"Client":                  {closeClient, closeClient, hasLockEnded, nil, 0},
		"Session":                 {closeSession, closeSession, hasLockEnded, etcd.ErrLeaseLost, 1},
		"Lock":                    {unlock, unlock, hasLockEnded, etcd.ErrLeaseLost, 1},
		"Registration":            {closeRegistration, closeRegistration, hasRegistrationEnded, etcd.ErrClosed, 1},
		"LockAfterSession":        {closeSession, unlock, hasLockEnded, etcd.ErrLeaseLost, 1},
		"LockAfterClient":         {closeClient, unlock, hasLockEnded, etcd.ErrClosed, 0},
		"SessionAfterClient":      {closeClient, closeSession, hasLockEnded, etcd.ErrClosed, 0},
		"RegistrationAfterClient": {closeClient, closeRegistration, hasLockEnded, etcd.ErrClosed, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config, ctx, way := v3Config(t), testContext(t), &stallingWay{resumed: make(chan struct{})}
			observer := clientWith(t, config)
			config.Dialer = way.dial
			h := hold(t, config)
			way.isStalled.Store(true)
			first := inBackground(func() error { return test.first(ctx, h) })
			eventually(t, "the first has begun", func() bool { return test.hasBegun(h) })
			// The fault lasts long enough for a call that does not wait to return.
			time.AfterFunc(200*time.Millisecond, func() { close(way.resumed) })
			wantError(t, test.later(ctx, h), test.want)
			select {
			case <-way.resumed:
			default:
				t.Error("it has returned before the first could reach etcd")
			}
			wantEqual(t, countKeys(t, observer), test.keysLeft)
			wantError(t, receive(t, first), nil)
		})
	}
}

func TestV3ALaterCloseEndsWithItsContext(t *testing.T) {
	config, way := v3Config(t), &stallingWay{resumed: make(chan struct{})}
	config.Dialer = way.dial
	h := hold(t, config)
	way.isStalled.Store(true)
	ctx := testContext(t)
	first := inBackground(func() error { return h.lock.Unlock(ctx) })
	receive(t, h.lock.Done())
	soon, cancel := context.WithTimeout(ctx, time.Millisecond)
	defer cancel()
	err := h.lock.Unlock(soon)
	close(way.resumed)
	wantError(t, err, context.DeadlineExceeded)
	wantError(t, receive(t, first), nil)
}

func TestV3AHookDoesNotWaitForItsOwnUnlock(t *testing.T) {
	config, ctx := v3Config(t), testContext(t)
	var h holdings
	var again error
	config.Hook = func(_ context.Context, call *etcd.Call) func() {
		if call.Operation != "lock_release" {
			return nil
		}
		return func() { again = h.lock.Unlock(ctx) }
	}
	h = hold(t, config)
	wantError(t, h.lock.Unlock(ctx), nil)
	wantError(t, again, etcd.ErrLeaseLost)
}
