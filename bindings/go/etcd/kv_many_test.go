package etcd_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

// Sorted keys, and a map in which each is its own value.
func numberedKeys(count int) (keys []string, values map[string]string) {
	values = map[string]string{}
	for i := range count {
		keys = append(keys, fmt.Sprintf("key/%05d", i))
		values[keys[i]] = keys[i]
	}
	return keys, values
}

func wantLists(t *testing.T, failure *etcd.Error, written, maybe, not []string) {
	t.Helper()
	wantEqual(t, fmt.Sprintf("%q", [][]string{failure.Written, failure.MaybeWritten, failure.NotWritten}),
		fmt.Sprintf("%q", [][]string{written, maybe, not}))
}

func TestV3ManyKeysKeepTheirPlaces(t *testing.T) {
	kv, ctx := v3Client(t).KV(), testContext(t)
	keys, values := numberedKeys(300)
	keys, values["key/\xff\x00"] = append(keys, "key/\xff\x00"), ""
	revision := try(kv.PutMany(ctx, values)).ok(t).Revision
	stored := try(kv.Get(ctx, "key/", etcd.WithPrefix())).ok(t).Kvs
	wantEqual(t, stored[300].ModRevision, revision)
	for i, item := range stored[:300] {
		wantEqual(t, string(item.Value), keys[i])
		wantEqual(t, item.ModRevision <= stored[i+1].ModRevision, true)
	}

	got := try(kv.GetMany(ctx, append(append([]string{"no"}, keys...), "no", keys[0]))).ok(t)
	_ = append(got.Kvs[1].Key, '!') // must not reach the value
	wantEqual(t, got.Kvs, append(append([]*etcd.KeyValue{nil}, stored...), nil, stored[0]))
	wantEqual(t, got.Count == 302 && got.Revision >= revision && got.MemberID != 0, true)

	wantEqual(t, len(try(kv.GetMany(ctx, nil)).ok(t).Kvs), 0)
	wantEqual(t, try(kv.PutMany(ctx, nil)).ok(t).Revision, 0)
}

func TestV3ManyKeysTakeOptions(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv, keys := client.KV(), []string{"a", "b"}
	try(kv.Put(ctx, "leased", "", etcd.WithTTL(time.Minute))).ok(t)
	lease := try(kv.Get(ctx, "leased")).ok(t).Kvs[0].Lease
	first := try(kv.PutMany(ctx, map[string]string{"a": "1"}, etcd.WithLease(lease))).ok(t).Revision
	putKeys(t, client, keys...)
	old := try(kv.GetMany(ctx, keys, etcd.WithRev(first), etcd.WithSerializable())).ok(t).Kvs
	wantEqual(t, string(old[0].Value) == "1" && old[0].Lease == lease && old[1] == nil, true)
	wantEqual(t, try(kv.GetMany(ctx, keys, etcd.WithKeysOnly())).ok(t).Kvs[1].Value, []byte{})

	try(kv.GetMany(ctx, keys, etcd.WithPrefix())).fails(t, etcd.ErrInvalidArgument)
	try(kv.GetMany(ctx, keys, etcd.WithLease(lease))).fails(t, etcd.ErrInvalidArgument)
	try(kv.GetMany(ctx, []string{"a", ""})).fails(t, etcd.ErrInvalidArgument)
}

func TestV3ALockFencesPutMany(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv, lock := client.KV(), try(client.Lock(ctx, "job", nil)).ok(t)
	try(kv.PutMany(ctx, map[string]string{"a": "1"}, etcd.WithFence(lock))).ok(t)
	try(kv.Delete(ctx, lock.Key())).ok(t)
	failure := try(kv.PutMany(ctx, map[string]string{"a": "2"}, etcd.WithFence(lock))).fails(t, etcd.ErrLeaseLost)
	wantLists(t, failure, nil, nil, []string{"a"})
	wantEqual(t, string(try(kv.Get(ctx, "a")).ok(t).Kvs[0].Value), "1")
}

func TestV3AnErrorOfPutManyDividesTheKeys(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv := client.KV()
	keys, values := numberedKeys(300)
	wantLists(t, try(kv.PutMany(ctx, values, etcd.WithPrefix())).fails(t, etcd.ErrInvalidArgument), nil, nil, keys)
	wantLists(t, try(kv.PutMany(ctx, values, etcd.WithLease(1))).fails(t, etcd.LeaseNotFound), nil, nil, keys)

	values[keys[200]] = strings.Repeat("v", 3<<20)
	failure := try(kv.PutMany(ctx, values)).fails(t, etcd.ErrAPI)
	_ = append(failure.Written, "!") // must not reach the next list
	wantLists(t, failure, keys[:200], nil, keys[200:])
	wantEqual(t, countKeys(t, client), 200)

	client.Close()
	wantLists(t, try(kv.PutMany(ctx, values)).fails(t, etcd.ErrClosed), nil, nil, keys)
}

func TestV3TheRequestTimeoutLimitsEachRequestOfManyKeys(t *testing.T) {
	config := v3Config(t)
	config.Endpoints = []string{relay(t, 50*time.Millisecond, func() bool { return true })}
	config.RequestTimeout = time.Second
	kv := clientWith(t, config).KV()
	keys, values := numberedKeys(21 * 128)
	read := inBackground(func() error { return try(kv.GetMany(context.Background(), keys)).err })
	try(kv.PutMany(context.Background(), values)).ok(t)
	wantError(t, receive(t, read), nil)

	ctx, cancel := context.WithTimeout(context.Background(), 250*time.Millisecond)
	defer cancel()
	failure := try(kv.PutMany(ctx, values)).fails(t, context.DeadlineExceeded)
	wantEqual(t, os.IsTimeout(failure) && len(failure.NotWritten) > 0, true)
	wantEqual(t, append(append(failure.Written, failure.MaybeWritten...), failure.NotWritten...), keys)
}
