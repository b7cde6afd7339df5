package etcd_test

import (
	"context"
	"fmt"
	"runtime/pprof"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

// The first request blocks in C, and the others are futures.
func TestEveryKindOfEndReachesEveryRequest(t *testing.T) {
	for _, want := range []error{context.Canceled, etcd.ErrClosed} {
		const requests = 200
		url, connections := silentServer(t)
		started := make(chan struct{}, requests)
		client := clientWith(t, etcd.Config{Endpoints: []string{url}, WaitForReady: true, Hook: func(context.Context, *etcd.Call) func() {
			started <- struct{}{}
			return nil
		}})
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		threads := pprof.Lookup("threadcreate").Count()
		var results []<-chan error
		for range requests {
			results = append(results, inBackground(func() error { return try(client.KV().Get(ctx, "a")).err }))
			receive[struct{}](t, started)
		}
		receive(t, connections)
		if more := pprof.Lookup("threadcreate").Count() - threads; more > requests/2 {
			t.Errorf("%d requests that wait have made %d threads", requests, more)
		}
		if want == etcd.ErrClosed {
			client.Close()
		} else {
			cancel()
		}
		for _, result := range results {
			wantError(t, receive(t, result), want)
		}
	}
}

func TestADeadlineEndsARequestThatIsAlone(t *testing.T) {
	url, _ := silentServer(t)
	client := clientOf(t, url)
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	wantError(t, receive(t, inBackground(func() error { return try(client.KV().Put(ctx, "a", "1")).err })), context.DeadlineExceeded)
}

func TestV3ARequestWithAnEndedContextSendsNothing(t *testing.T) {
	client := v3Client(t)
	putKeys(t, client, "connected")
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	for range 20 {
		wantEqual(t, try(client.KV().Put(ctx, "a", "1")).fails(t, context.Canceled).Outcome, etcd.NotApplied)
	}
	wantEqual(t, countKeys(t, client), 1)
}

// They are copied in groups of 16.
func TestV3EveryKeyOfALongResponseIsCopied(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	txn := client.KV().Txn(ctx)
	var want []*etcd.KeyValue
	for i := range 35 {
		key, value := fmt.Sprintf("%02d", i), make([]byte, i)
		txn.Then(etcd.OpPut(key, string(value)))
		want = append(want, &etcd.KeyValue{Key: []byte(key), Value: value, Version: 1})
	}
	revision := try(txn.Commit()).ok(t).Revision
	events := receive(t, client.KV().Watch(ctx, "", etcd.WithPrefix(), etcd.WithRev(revision))).Events
	wantEqual(t, len(events), len(want))
	for i, item := range want {
		item.CreateRevision, item.ModRevision = revision, revision
		wantEqual(t, events[i], &etcd.KVEvent{Type: etcd.EventTypePut, Kv: item})
		wantEqual(t, try(client.KV().Get(ctx, "", etcd.WithPrefix(), etcd.WithLimit(int64(i+1)))).ok(t).Kvs, want[:i+1])
	}
}

func TestV3AMirrorGivesOneValue(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	putKeys(t, client, "m/a")
	try(client.KV().Put(ctx, "m/empty", "")).ok(t)
	mirror := try(client.Mirror("m/")).ok(t)
	wantError(t, mirror.Sync(ctx), nil)
	for key, want := range map[string][]byte{"m/a": []byte("m/a"), "m/empty": {}, "m/missing": nil} {
		wantEqual(t, try(mirror.Value(key)).ok(t), want)
	}
	try(mirror.Value("outside")).fails(t, etcd.ErrInvalidArgument)
	second := try(client.Mirror("m/")).ok(t)
	wantError(t, second.Sync(ctx), nil)
	mirror.Close()
	try(mirror.Value("m/a")).fails(t, etcd.ErrClosed)
	client.Close()
	try(second.Value("m/a")).fails(t, etcd.ErrClosed)
}
