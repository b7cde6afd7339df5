package main

import (
	"context"
	"time"

	"example.org/etcd/etcd"
)

func watch() {
	scenario("watch")
	first := must(kv.Put(ctx, "w/0", "zero"))
	must(kv.Put(ctx, "w/1", "one"))
	must(kv.Put(ctx, "w/1", "two"))
	must(kv.Delete(ctx, "w/1"))
	watcher := must(kv.Watcher("w/", etcd.WithPrefix(), etcd.WithRev(first.Revision+1)))
	defer watcher.Stop()
	var events []*etcd.KVEvent
	for len(events) < 3 {
		events = append(events, must(watcher.Next(ctx)).Events...)
	}
	printEvents(events)
	short, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	printError(watcher.Next(short))
}

func watchWithState() {
	scenario("watch with state")
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	responses := kv.Watch(watching, "w/", etcd.WithPrefix(), etcd.WithState())
	printNext := func() {
		response := <-responses
		check(response.Err())
		statement("it is the state", response.IsState)
		printEvents(response.Events)
	}
	printNext()
	must(kv.Put(ctx, "w/2", "new"))
	printNext()
}

func mirror() {
	scenario("mirror")
	mirror := must(client.Mirror("w/"))
	defer mirror.Close()
	check(mirror.Wait(ctx, must(kv.Put(ctx, "w/3", "last")).Revision))
	printKeyValues(must(mirror.Get("w/", etcd.WithPrefix())).Kvs...)
}
