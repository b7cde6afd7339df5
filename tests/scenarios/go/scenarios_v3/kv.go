package main

import (
	"example.org/etcd/etcd"
)

func putAndGet() {
	scenario("put and get")
	must(kv.Put(ctx, "a", "one"))
	put := must(kv.Put(ctx, "a", "two", etcd.WithPrevKV()))
	printKeyValues(put.Kvs...)
	got := must(kv.Get(ctx, "a"))
	printResponse(got)
	statement("the mod revision is that of the put", got.Kvs[0].ModRevision == put.Revision)
	printGet("missing")
}

func anyBytes() {
	scenario("bytes")
	must(kv.Put(ctx, "b\x00\xff", "\x00\xc3\x28"))
	printGet("b\x00\xff")
}

func ranges() {
	scenario("ranges")
	must(kv.Put(ctx, "r/1", "c"))
	must(kv.Put(ctx, "r/2", "b"))
	must(kv.Put(ctx, "r/3", "a"))
	printGet("r/", etcd.WithPrefix(), etcd.WithLimit(2))
	printGet("r/", etcd.WithPrefix(), etcd.WithSort(etcd.SortByValue, etcd.SortAscend))
	printGet("r/", etcd.WithPrefix(), etcd.WithCountOnly())
	printGet("r/2", etcd.WithRange("r/3"), etcd.WithKeysOnly())
}

func scan() {
	scenario("scan")
	for page, err := range kv.Pages(ctx, "r/", 2, etcd.WithPrefix()) {
		check(err)
		printKeyValues(page.Kvs...)
	}
}

func deleteRange() {
	scenario("delete")
	printResponse(must(kv.Delete(ctx, "r/", etcd.WithPrefix())))
	printResponse(must(kv.Delete(ctx, "r/", etcd.WithPrefix())))
}

func compareAndSwap() {
	scenario("compare and swap")
	must(kv.Put(ctx, "cas", "one", etcd.WithPrevRev(0)))
	current := printError(kv.Put(ctx, "cas", "two", etcd.WithPrevRev(0))).Kv
	printKeyValues(current)
	must(kv.Put(ctx, "cas", "two", etcd.WithPrevRev(current.ModRevision)))
	printGet("cas")
}

func transaction() {
	scenario("transaction")
	txn := kv.Txn(ctx).If(etcd.Compare(etcd.Value("cas"), "=", "two")).Then(etcd.OpPut("cas", "three")).Else(etcd.OpGet("cas"))
	statement("succeeded", must(txn.Commit()).Succeeded)
	second := must(txn.Commit())
	statement("succeeded", second.Succeeded)
	printResponse(second.Responses[0])
}

func refusal() {
	scenario("refusal")
	printError(kv.Get(ctx, "a", etcd.WithRev(1<<62)))
	printError(kv.Put(ctx, "", "x"))
}
