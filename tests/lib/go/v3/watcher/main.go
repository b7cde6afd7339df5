// Watches a prefix with clientv3 until it is killed, and prints the events of each response as a line of JSON.
//
// Arguments: default|tuned PREFIX AFTER_REVISION ENDPOINT... Without arguments it prints its version.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"runtime"
	"strconv"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

func main() {
	if len(os.Args) < 5 {
		fmt.Printf("clientv3 %s, %s", version.Version, runtime.Version())
		return
	}
	prefix, endpoints := os.Args[2], os.Args[4:]
	revision, err := strconv.ParseInt(os.Args[3], 10, 64)
	check(err)

	// The client learns of the other endpoints once its watch is at the first.
	ctx, config := context.Background(), clientv3.Config{Endpoints: endpoints[:1], Logger: zap.NewNop()}
	if os.Args[1] == "tuned" {
		// gRPC sends pings at most every 10 seconds.
		config.DialKeepAliveTime, config.DialKeepAliveTimeout = 10*time.Second, time.Second
		ctx = clientv3.WithRequireLeader(ctx)
	}
	client, err := clientv3.New(config)
	check(err)

	for lines := json.NewEncoder(os.Stdout); ; time.Sleep(100 * time.Millisecond) {
		responses := client.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(revision+1))
		client.SetEndpoints(endpoints...)
		for response := range responses {
			var events [][]any
			for _, event := range response.Events {
				kv := event.Kv
				events = append(events, []any{string(kv.Key), string(kv.Value), kv.Version, kv.CreateRevision, kv.ModRevision})
				revision = kv.ModRevision
			}
			if events != nil {
				check(lines.Encode(events))
			}
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
