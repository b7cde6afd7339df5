package etcd_test

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func increment(value []byte) ([]byte, error) {
	if value == nil {
		return []byte("1"), nil
	}
	count, err := strconv.Atoi(string(value))
	return []byte(strconv.Itoa(count + 1)), err
}

func storedKey(t *testing.T, client *etcd.Client, key string) *etcd.KeyValue {
	t.Helper()
	found := try(client.KV().Get(testContext(t), key)).ok(t).Kvs
	wantEqual(t, len(found), 1)
	return found[0]
}

func TestV3GoroutinesCountExactly(t *testing.T) {
	const goroutines, rounds = 6, 5
	config := v3Config(t)
	config.Receipts = "receipts/"
	client, ctx := clientWith(t, config), testContext(t)
	var results []<-chan error
	for range goroutines {
		results = append(results, inBackground(func() (err error) {
			for round := 0; round < rounds && err == nil; round++ {
				_, err = client.KV().Update(ctx, "count", increment)
			}
			return err
		}))
	}
	for _, result := range results {
		wantError(t, receive(t, result), nil)
	}
	wantEqual(t, string(storedKey(t, client, "count").Value), strconv.Itoa(goroutines*rounds))
	wantEqual(t, try(client.KV().Get(ctx, "receipts/", etcd.WithPrefix())).ok(t).Count > 0, true)
}

func TestV3UpdateTellsAnEmptyValueFromAMissingKey(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	var previous []byte
	for _, next := range [][]byte{{}, []byte("a\x00\xff"), nil, nil} {
		wantEqual(t, try(client.KV().Update(ctx, "a", func(value []byte) ([]byte, error) {
			wantEqual(t, value, previous)
			return next, nil
		})).ok(t), next)
		wantEqual(t, countKeys(t, client) == 0, next == nil)
		previous = next
	}
}

func TestV3UpdateKeepsTheLease(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	try(client.KV().Transact(ctx, func(stm *etcd.STM) error {
		stm.Put("a", "1", etcd.WithTTL(time.Hour))
		return nil
	})).ok(t)
	lease := storedKey(t, client, "a").Lease
	try(client.KV().Update(ctx, "a", increment)).ok(t)
	updated := storedKey(t, client, "a")
	wantEqual(t, string(updated.Value), "2")
	wantEqual(t, lease != 0 && updated.Lease == lease, true)
}

func TestV3UpdateWithALostLockWritesNothing(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv, lock := client.KV(), try(client.Lock(ctx, "job", nil)).ok(t)
	try(kv.Update(ctx, "a", increment, etcd.WithFence(lock))).ok(t)
	try(kv.Update(ctx, "a", func(value []byte) ([]byte, error) {
		try(kv.Delete(ctx, lock.Key())).ok(t)
		return increment(value)
	}, etcd.WithFence(lock))).fails(t, etcd.ErrLeaseLost)
	wantEqual(t, string(storedKey(t, client, "a").Value), "1")
}

func TestV3TransactReadsOneRevisionAndRunsAgainAfterAConflict(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	putKeys(t, client, "a", "b")
	var seen []string
	var escaped *etcd.STM
	response := try(client.KV().Transact(ctx, func(stm *etcd.STM) error {
		try(stm.Get("a")).ok(t)
		if escaped == nil {
			escaped = stm
			try(client.KV().Put(ctx, "b", "changed")).ok(t)
		} else {
			escaped.Put("late", "")
		}
		seen = append(seen, string(try(stm.Get("b")).ok(t).Value))
		stm.Put("a", seen[len(seen)-1])
		stm.Delete("b")
		wantEqual(t, try(stm.Get("b")).ok(t), nil)
		return nil
	})).ok(t)
	wantEqual(t, seen, []string{"b", "changed"})
	stored := storedKey(t, client, "a")
	wantEqual(t, string(stored.Value), "changed")
	wantEqual(t, stored.ModRevision, response.Revision)
	wantEqual(t, countKeys(t, client), 1)
	try(escaped.Get("a")).fails(t, etcd.ErrClosed)
}

func TestV3TransactRunsAgainAfterACompaction(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	runs := 0
	try(client.KV().Transact(ctx, func(stm *etcd.STM) error {
		try(stm.Get("a")).ok(t)
		if runs++; runs == 1 {
			wantError(t, client.KV().Compact(ctx, putKeys(t, client, "other"), false), nil)
		}
		stm.Put("a", strconv.Itoa(runs))
		if _, err := stm.Get("b"); err != nil {
			return fmt.Errorf("without the cause in its chain: %v", err)
		}
		return nil
	})).ok(t)
	wantEqual(t, string(storedKey(t, client, "a").Value), "2")
}

func TestV3ConflictsEndWithTheContext(t *testing.T) {
	client := v3Client(t)
	ctx, cancel := context.WithTimeout(testContext(t), 100*time.Millisecond)
	defer cancel()
	try(client.KV().Update(ctx, "a", func([]byte) ([]byte, error) {
		putKeys(t, client, "a")
		return []byte("never"), nil
	})).fails(t, context.DeadlineExceeded)
}

func TestV3AFailureInTransactWritesNothing(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv := client.KV()
	for _, failure := range []struct {
		want error
		step func(*etcd.STM) error
	}{
		{os.ErrInvalid, func(*etcd.STM) error { return os.ErrInvalid }},
		{etcd.ErrCondition, func(*etcd.STM) error { return try(kv.Put(ctx, "b", "", etcd.WithPrevRev(1))).err }},
		{etcd.ErrInvalidArgument, func(stm *etcd.STM) error { stm.Get(""); return nil }},
		{etcd.ErrInvalidArgument, func(stm *etcd.STM) error { stm.Delete(""); return nil }},
		{etcd.ErrInvalidArgument, func(stm *etcd.STM) error { stm.Put("b", "", etcd.WithPrevKV()); return nil }},
		{etcd.ErrInvalidArgument, func(stm *etcd.STM) error { stm.Put("b", "", etcd.WithLimit(1)); return nil }},
	} {
		runs := 0
		try(kv.Transact(ctx, func(stm *etcd.STM) error {
			runs++
			stm.Put("a", "")
			return failure.step(stm)
		})).fails(t, failure.want)
		wantEqual(t, runs, 1)
	}
	try(kv.Update(ctx, "a", func([]byte) ([]byte, error) { return []byte("a"), os.ErrInvalid })).fails(t, os.ErrInvalid)
	try(kv.Update(ctx, "a", increment, etcd.WithFence(nil))).fails(t, etcd.ErrInvalidArgument)
	try(kv.Update(ctx, "a", increment, etcd.WithPrefix())).fails(t, etcd.ErrInvalidArgument)
	try(kv.Update(ctx, "a", nil)).fails(t, etcd.ErrInvalidArgument)
	try(kv.Transact(ctx, nil)).fails(t, etcd.ErrInvalidArgument)
	defer func() {
		wantEqual[any](t, recover(), "in the function")
		wantEqual(t, countKeys(t, client), 0)
	}()
	kv.Transact(ctx, func(stm *etcd.STM) error {
		stm.Put("a", "")
		panic("in the function")
	})
}
