//go:build v3

package main

import (
	"context"
	"fmt"
	"sync"

	client "go.etcd.io/etcd/client/v3"
)

const (
	watchedPrefix      = "/watch/"
	watchedValueLength = 100
)

func init() { watchOverV3 = followKeys }

// followKeys does what benches/programs/c/kv_watches.c does. The mirror is a hash map of the values.
func followKeys(workload, url string, keys, changes int) {
	etcd, err := client.New(client.Config{Endpoints: []string{url}})
	if err != nil {
		panic(err)
	}
	var created, changed sync.WaitGroup
	changed.Add(changes)
	mirror := map[string][]byte{}
	take := func(key, value []byte) {
		if len(value) != watchedValueLength {
			panic("wrong value")
		}
		if workload == "mirror" {
			mirror[string(key)] = value
		}
	}
	watch := func(key string, options ...client.OpOption) {
		// Watch returns when etcd has created the watch.
		responses := etcd.Watch(context.Background(), key, options...)
		created.Done()
		for response := range responses {
			for _, event := range response.Events {
				take(event.Kv.Key, event.Kv.Value)
			}
			changed.Add(-len(response.Events))
		}
		panic("the watch has ended")
	}

	if workload == "watchers" {
		created.Add(keys)
		for number := range keys {
			go watch(fmt.Sprintf("%s%09d", watchedPrefix, number))
		}
	} else {
		state, err := etcd.Get(context.Background(), watchedPrefix, client.WithPrefix())
		if err != nil || len(state.Kvs) != keys {
			panic(fmt.Sprint("wrong state: ", err))
		}
		for _, kv := range state.Kvs {
			take(kv.Key, kv.Value)
		}
		created.Add(1)
		go watch(watchedPrefix, client.WithPrefix(), client.WithRev(state.Header.Revision+1))
	}
	for _, phase := range []*sync.WaitGroup{&created, &changed} {
		phase.Wait()
		fmt.Printf("{\"processor_us\": %.0f, \"peak_kb\": %d}\n", usageNow().all, status("VmHWM"))
	}
}
