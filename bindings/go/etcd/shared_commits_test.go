package etcd_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"example.org/etcd/etcd"
)

func combiningClient(t *testing.T) *etcd.Client {
	config := v3Config(t)
	config.CombineUpdates = true
	return clientWith(t, config)
}

// Increments "count" from several goroutines, for as long as goesOn says. The result waits for their end.
func countWhile(t *testing.T, kv etcd.KV, goesOn func() bool) (wait func()) {
	ctx, results := testContext(t), make([]<-chan error, 8)
	for i := range results {
		results[i] = inBackground(func() (err error) {
			for err == nil && goesOn() {
				_, err = kv.Update(ctx, "count", increment)
			}
			return err
		})
	}
	return func() {
		for _, result := range results {
			wantError(t, receive(t, result), nil)
		}
	}
}

func TestV3CombinedUpdatesCountExactlyInFewerRevisions(t *testing.T) {
	client := combiningClient(t)
	var begun atomic.Int32
	countWhile(t, client.KV(), func() bool { return begun.Add(1) <= 80 })()
	stored := storedKey(t, client, "count")
	wantEqual(t, string(stored.Value), "80")
	wantEqual(t, stored.Version < 80, true)
}

func TestV3OnlyAConfirmedRefusalReachesTheCaller(t *testing.T) {
	kv, ctx := combiningClient(t).KV(), testContext(t)
	try(kv.Put(ctx, "count", "0")).ok(t)
	var isOver atomic.Bool
	defer countWhile(t, kv, func() bool { return !isOver.Load() })()
	defer isOver.Store(true)

	confirmed := errors.New("confirmed")
	// Gives up on each uncommitted value, and keeps the first one from being committed.
	refuseUncommitted := func(refuse func(error) error) (err error) {
		for isFirst := true; err == nil; {
			_, err = kv.Transact(ctx, func(stm *etcd.STM) error {
				if found := try(stm.Get("count")).ok(t); found.ModRevision != 0 {
					stm.Put("count", string(found.Value))
					return nil
				}
				stm.Put("count", "no number")
				if !isFirst {
					return refuse(confirmed)
				}
				isFirst = false
				try(kv.Put(ctx, "count", "0")).ok(t)
				return refuse(errors.New("never committed"))
			})
		}
		return err
	}
	wantError(t, refuseUncommitted(func(reason error) error { return reason }), confirmed)
	defer func() { wantEqual[any](t, recover(), confirmed) }()
	t.Error(refuseUncommitted(func(reason error) error { panic(reason) }))
}

func TestV3APanicOutlastsAFailedConfirmation(t *testing.T) {
	kv := combiningClient(t).KV()
	ctx, cancel := context.WithCancel(testContext(t))
	defer cancel()
	try(kv.Put(ctx, "count", "0")).ok(t)
	var isOver atomic.Bool
	defer countWhile(t, kv, func() bool { return !isOver.Load() })()
	defer isOver.Store(true)

	defer func() { wantEqual[any](t, recover(), "in the function") }()
	for {
		try(kv.Transact(ctx, func(stm *etcd.STM) error {
			if try(stm.Get("count")).ok(t).ModRevision == 0 {
				cancel()
				panic("in the function")
			}
			stm.Put("count", "0")
			return nil
		})).ok(t)
	}
}
