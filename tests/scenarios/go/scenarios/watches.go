package main

import (
	"context"
	"time"

	"example.org/etcd/etcd"
)

// The three scenarios about watches: each goes on where the one before has ended.
func watches() {
	last := watch()
	watcher := must(client.Watcher(prefix+"/later", &etcd.WatcherOptions{AfterIndex: last}))
	watchWithADeadline(watcher)
	watchStopped(watcher)
}

func watch() (last uint64) {
	dir := prefix + "/watch"
	scenario("watch")
	begin := must(client.Set(ctx, dir+"/begin", "", nil))
	must(client.Set(ctx, dir+"/a", "1", nil))
	must(client.Update(ctx, dir+"/a", "2"))
	must(client.Set(ctx, dir+"/a", "3", &etcd.SetOptions{PrevValue: "2"}))
	must(client.Create(ctx, dir+"/b", ""))
	must(client.Delete(ctx, dir+"/a", nil))
	must(client.Delete(ctx, dir+"/b", nil))

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	events := must(client.Watch(ctx, dir, &etcd.WatcherOptions{AfterIndex: begin.Index, Recursive: true}))
	ascending := true
	for range 6 {
		event := <-events
		printResult(event.Response, event.Err)
		ascending = ascending && event.Node.ModifiedIndex > last
		last = event.Node.ModifiedIndex
	}
	statement("each index is greater than the one before", ascending)
	return last
}

func watchWithADeadline(watcher *etcd.Watcher) {
	scenario("watch with a deadline")
	soon, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	printResult(watcher.Next(soon))
	must(client.Set(ctx, prefix+"/later", "now", nil))
	printResult(watcher.Next(ctx))
}

func watchStopped(watcher *etcd.Watcher) {
	scenario("watch stopped")
	result := make(chan error)
	go func() {
		_, err := watcher.Next(ctx)
		result <- err
	}()
	watcher.Stop()
	printError(<-result)
	printResult(watcher.Next(ctx))
}
