// Sets, gets and watches a key, creates one with a TTL, and prints "ok".
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"example.org/etcd/etcd"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client := must(etcd.New(etcd.Config{Endpoints: strings.Split(os.Getenv("ETCD_ENDPOINTS"), ",")}))
	defer client.Close()
	key := fmt.Sprint("/packages/go/", time.Now().UnixNano())

	must(client.Set(ctx, key, "first", nil))
	got := must(client.Get(ctx, key, nil))
	if got.Node.Value != "first" {
		log.Fatalf("get returned %+v", got.Node)
	}

	watcher := must(client.Watcher(key, &etcd.WatcherOptions{AfterIndex: got.Index}))
	defer watcher.Stop()
	must(client.Set(ctx, key, "second", nil))
	if event := must(watcher.Next(ctx)); event.Node.Value != "second" {
		log.Fatalf("the watch returned %+v", event.Node)
	}

	created := must(client.Set(ctx, key+"-ttl", "third", &etcd.SetOptions{PrevExist: etcd.PrevDoesNot, TTL: time.Minute}))
	if created.Action != "create" || created.Node.TTL <= 0 {
		log.Fatalf("create returned %s of %+v", created.Action, created.Node)
	}
	fmt.Println("ok")
}
