//go:build cgo

// Command batching makes calls with our Go package from many goroutines, in the turns of benches/programs/c/turns.h:
//
//	batching own|put GOROUTINES 0 URL [NAME=VALUE...] turns=1
//
// ca, cert and key are files, and the other names are settings.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"example.org/etcd/etcd"
)

var value = strings.Repeat("p", 100)

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func connect(url string, arguments []string) *etcd.Client {
	settings := etcd.Settings{"endpoints": url}
	for _, argument := range arguments {
		switch name, text, _ := strings.Cut(argument, "="); name {
		case "turns":
		case "ca", "cert", "key":
			settings[name+"_file"] = text
		default:
			settings[name] = text
		}
	}
	return must(etcd.New(etcd.Config{Settings: settings}))
}

func call(kv etcd.KV, workload, key string) {
	if workload == "put" {
		must(kv.Put(context.Background(), key, value))
	} else if found := must(kv.Get(context.Background(), key)).Kvs; len(found) != 1 || len(found[0].Value) != len(value) {
		log.Fatalf("%s has a wrong value", key)
	}
}

// turn returns the number of calls that end within the measured seconds.
func turn(kv etcd.KV, workload string, goroutines int, warm, seconds float64) int64 {
	var group sync.WaitGroup
	var calls atomic.Int64
	start := time.Now().Add(time.Duration(warm * float64(time.Second)))
	end := start.Add(time.Duration(seconds * float64(time.Second)))
	for number := range goroutines {
		group.Go(func() {
			for key := fmt.Sprintf("/bench/%s-%d", workload, number); ; {
				call(kv, workload, key)
				if now := time.Now(); now.After(end) {
					return
				} else if now.After(start) {
					calls.Add(1)
				}
			}
		})
	}
	group.Wait()
	return calls.Load()
}

func main() {
	if len(os.Args) < 5 {
		log.Fatal("usage: batching own|put GOROUTINES 0 URL [NAME=VALUE...] turns=1")
	}
	client, goroutines := connect(os.Args[4], os.Args[5:]), must(strconv.Atoi(os.Args[2]))
	defer client.Close()
	var calls, elapsed, warm, seconds float64
	for {
		if _, err := fmt.Scan(&warm, &seconds); err != nil {
			return
		}
		calls += float64(turn(client.KV(), os.Args[1], goroutines, warm, seconds))
		elapsed += seconds
		fmt.Printf("{\"calls_per_second\": %.1f}\n", calls/max(elapsed, 1e-9))
	}
}
