package etcd_test

import (
	"strconv"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestV3OptionsSelectKeys(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	last := putKeys(t, client, "a", "b", "c", "a")
	for want, options := range map[string][]etcd.OpOption{
		"a":  {etcd.WithPrefix(), etcd.WithSerializable()},
		"ab": {etcd.WithFromKey(), etcd.WithRev(last - 2)},
		"bc": {etcd.WithFromKey(), etcd.WithAfterKey("a")},
		"ac": {etcd.WithFromKey(), etcd.WithModRevs(last-1, 0)},
		"c":  {etcd.WithFromKey(), etcd.WithCreateRevs(last-1, 0)},
		"ba": {etcd.WithRange("c"), etcd.WithSort(etcd.SortByKey, etcd.SortDescend)},
	} {
		got := ""
		for _, kv := range try(client.KV().Get(ctx, "a", options...)).ok(t).Kvs {
			got += string(kv.Key)
		}
		wantEqual(t, got, want)
	}
}

func TestV3ARangeHasTheSameKeyValuesAsSingleGets(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv := client.KV()
	putKeys(t, client, "a", "b\x00\xff")
	try(kv.Put(ctx, "a", "", etcd.WithTTL(time.Hour))).ok(t)
	try(kv.Put(ctx, "a", "", etcd.WithIgnoreLease(), etcd.WithIgnoreValue())).ok(t)
	all := try(kv.Get(ctx, "", etcd.WithPrefix())).ok(t).Kvs
	wantEqual(t, len(all), 2)
	wantEqual(t, all[0].Lease != 0, true)
	for _, item := range all {
		_ = append(item.Key, '!') // must not reach the value
		wantEqual(t, item, try(kv.Get(ctx, string(item.Key))).ok(t).Kvs[0])
	}
}

func TestV3InvalidArgumentsChangeNothing(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv, put := client.KV(), etcd.OpPut("b", "")
	putKeys(t, client, "a")
	try(kv.Delete(ctx, "a", etcd.WithLimit(1))).fails(t, etcd.ErrInvalidArgument)
	try(kv.Delete(ctx, "", etcd.WithPrefix())).fails(t, etcd.ErrInvalidArgument)
	for _, option := range []etcd.OpOption{{}, etcd.WithPrefix(), etcd.WithLease(0), etcd.WithTTL(60), etcd.WithFence(nil)} {
		try(kv.Put(ctx, "b", "", option)).fails(t, etcd.ErrInvalidArgument)
		try(kv.Txn(ctx).Then(etcd.OpPut("b", "", option)).Commit()).fails(t, etcd.ErrInvalidArgument)
	}
	for _, cmp := range []etcd.Cmp{
		{}, etcd.Compare(etcd.Value("a"), ">=", "a"), etcd.Compare(etcd.Value("a"), "=", 1),
		etcd.Compare(etcd.KeyVersion("a"), "=", nil),
	} {
		try(kv.Txn(ctx).If(cmp).Then(put).Commit()).fails(t, etcd.ErrInvalidArgument)
	}
	try(kv.Txn(ctx).Then(put).Fence(nil).Commit()).fails(t, etcd.ErrInvalidArgument)
	try(kv.Txn(ctx).Then(put, etcd.Op{}).Commit()).fails(t, etcd.ErrInvalidArgument)
	wantEqual(t, countKeys(t, client), 1)
}

func TestV3ANestedTransactionComparesARange(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	revision := putKeys(t, client, "a/1")
	empty := etcd.Compare(etcd.CreateRevision("a/"), "=", 0).WithPrefix()
	response := try(client.KV().Txn(ctx).
		If(etcd.Compare(etcd.ModRevision("a/1"), "=", revision), etcd.Compare(etcd.Value("a/1"), ">", []byte("a"))).
		If(etcd.Compare(etcd.LeaseValue("a/1"), "<", etcd.LeaseID(1)), etcd.Compare(etcd.KeyVersion("a/1"), "!=", 0)).
		Then(etcd.OpTxn([]etcd.Cmp{empty}, nil, []etcd.Op{etcd.OpDelete("a/1", etcd.WithPrevKV())})).Commit()).ok(t)
	wantEqual(t, response.Succeeded, true)
	wantEqual(t, response.Responses[0].Succeeded, false)
	wantEqual(t, string(response.Responses[0].Responses[0].Kvs[0].Value), "a/1")
}

func TestV3ARefusalHasItsCodes(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	wantEqual(t, try(client.KV().Get(ctx, "a", etcd.WithRev(1<<62))).fails(t, etcd.FutureRevision).GRPCCode, 11)
	wantError(t, client.KV().Compact(ctx, 1<<62, false), etcd.FutureRevision)
}

func TestTheEndOfAPrefix(t *testing.T) {
	for prefix, end := range map[string]string{"": "\x00", "\xff": "\x00", "a\xff": "b", "a\x7f": "a\x80"} {
		wantEqual(t, etcd.GetPrefixRangeEnd(prefix), end)
	}
}

func TestV3ATransactionComparesTheValuesOfARange(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	putKeys(t, client, "a/1", "a/2", "b")
	holds := func(cmp etcd.Cmp) bool { return try(client.KV().Txn(ctx).If(cmp).Commit()).ok(t).Succeeded }
	wantEqual(t, holds(etcd.Compare(etcd.Values("a/"), "<", "a/3")), true)
	wantEqual(t, holds(etcd.Compare(etcd.Values("a/"), "=", "a/1")), false)
	wantEqual(t, holds(etcd.Compare(etcd.Values("a/"), "=", []byte("a/1")).WithRange("a/2")), true)
	wantEqual(t, holds(etcd.Compare(etcd.Value("a/"), "<", "a/3").WithPrefix()), true)
	wantEqual(t, holds(etcd.Compare(etcd.Values(""), ">", "a")), true)
	wantEqual(t, holds(etcd.Compare(etcd.Values("c/"), "!=", "")), false)
}

func TestV3AResponseSaysWhoHasSentIt(t *testing.T) {
	config, ctx := v3Config(t), testContext(t)
	config.Endpoints = config.Endpoints[:1]
	client := clientWith(t, config)
	response, status := try(client.KV().Get(ctx, "a")).ok(t), try(client.Status(ctx, config.Endpoints[0])).ok(t)
	wantEqual(t, strconv.FormatUint(response.MemberID, 16), status.MemberID)
	wantEqual(t, strconv.FormatUint(response.ClusterID, 16), status.ClusterID)
	wantEqual(t, response.RaftTerm, status.RaftTerm)
}

func TestV3AClientWritesOnlyToTheClusterThatItNames(t *testing.T) {
	config, ctx := v3Config(t), testContext(t)
	config.ClusterID = try(clientWith(t, config).KV().Get(ctx, "a")).ok(t).ClusterID
	try(clientWith(t, config).KV().Delete(ctx, "a")).ok(t)
	config.ClusterID++
	if _, err := clientWith(t, config).KV().Delete(ctx, "a"); err == nil {
		t.Fatal("another cluster has taken the write")
	}
}
