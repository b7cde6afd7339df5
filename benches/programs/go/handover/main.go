// The counterpart of benches/programs/c/handover.c, with concurrency.Mutex: handover URL WAITERS HANDOVERS hold=SECONDS
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	client "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const name = "bench-lock"

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// enqueue starts an acquisition, and returns when its entry is in etcd.
func enqueue(session *concurrency.Session) chan *concurrency.Mutex {
	won := make(chan *concurrency.Mutex, 1)
	go func() {
		mutex := concurrency.NewMutex(session, name)
		check(mutex.Lock(context.Background()))
		won <- mutex
	}()
	key := fmt.Sprintf("%s/%x", name, session.Lease())
	for must(session.Client().Get(context.Background(), key)).Count == 0 {
	}
	return won
}

func main() {
	etcd := must(client.New(client.Config{Endpoints: os.Args[1:2]}))
	count, handovers := must(strconv.Atoi(os.Args[2]))+1, must(strconv.Atoi(os.Args[3]))
	hold := must(time.ParseDuration(strings.TrimPrefix(os.Args[4], "hold=") + "s"))
	sessions, waiters := make([]*concurrency.Session, count), make([]chan *concurrency.Mutex, count)
	for i := range sessions {
		sessions[i] = must(concurrency.NewSession(etcd, concurrency.WithTTL(600)))
		waiters[i] = enqueue(sessions[i])
	}
	mutex := <-waiters[0]
	var us []int64
	for i := range handovers {
		time.Sleep(hold)
		begin := time.Now()
		check(mutex.Unlock(context.Background()))
		mutex = <-waiters[(i+1)%count]
		us = append(us, time.Since(begin).Microseconds())
		waiters[i%count] = enqueue(sessions[i%count])
	}
	check(json.NewEncoder(os.Stdout).Encode(map[string][]int64{"us": us}))
}
