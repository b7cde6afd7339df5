//go:build v3

package main

import (
	"context"
	"fmt"
	"time"

	client "go.etcd.io/etcd/client/v3"
)

func init() { streamOverV3 = stream }

// stream reads the keys of benches/programs/c/scan.c with etcd's RangeStream, keeps none, and prints the same figures.
func stream(url string, wanted int) {
	keys, err := client.New(client.Config{Endpoints: []string{url}})
	if err != nil {
		panic(err)
	}
	started := time.Now()
	if _, err = keys.Get(context.Background(), "/scan/"); err != nil {
		panic(err)
	}
	before, found, largest := status("VmRSS"), 0, 0
	chunks, err := keys.GetStream(context.Background(), "/scan/", client.WithPrefix())
	if err != nil {
		panic(err)
	}
	for chunk := range chunks {
		if chunk.Err() != nil {
			panic(chunk.Err())
		}
		bytes := 0
		for _, kv := range chunk.Kvs {
			bytes += len(kv.Key) + len(kv.Value) + 48
		}
		found, largest = found+len(chunk.Kvs), max(largest, bytes)
	}
	if found != wanted {
		panic(fmt.Sprintf("the stream had %d keys of %d", found, wanted))
	}
	fmt.Printf(`{"seconds": %.3f, "page_kb": %d, "added_kb": %d}`+"\n", time.Since(started).Seconds(), largest/1024, status("VmHWM")-before)
}
