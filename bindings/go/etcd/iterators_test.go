package etcd_test

import (
	"testing"

	"example.org/etcd/etcd"
)

func TestV3AScanIsAnIterator(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	putKeys(t, client, "a", "b", "c")
	scan := client.KV().Scan(ctx, "", etcd.WithPrefix())
	keys := ""
	for _, last := range []string{"b", "none"} {
		for kv, err := range scan {
			wantError(t, err, nil)
			keys += string(kv.Key)
			if string(kv.Key) == last {
				break
			}
		}
	}
	wantEqual(t, keys, "ababc")
	client.Close()
	failures := 0
	for _, err := range scan {
		wantError(t, err, etcd.ErrClosed)
		failures++
	}
	wantEqual(t, failures, 1)
}

func TestV3AWatcherContinuesAfterABreak(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	watcher := try(client.KV().Watcher("a")).ok(t)
	defer watcher.Stop()
	wantError(t, watcher.Ready(ctx), nil)
	for range 2 {
		var got int64
		want := putKeys(t, client, "a")
		for response, err := range watcher.All(ctx) {
			wantError(t, err, nil)
			got = response.Events[0].Kv.ModRevision
			break
		}
		wantEqual(t, got, want)
	}
}
