// The counterpart of benches/programs/c/readers.c, with the recipes' RWMutex: readers URL READERS
package main

import (
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"

	client "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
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

// reportAndWait lets the script watch etcd from outside, so that this program sends nothing but what the lock needs.
func reportAndWait(line string) {
	fmt.Println(line)
	if _, err := os.Stdin.Read(make([]byte, 1)); err != nil {
		os.Exit(0)
	}
}

func main() {
	etcd, count := must(client.New(client.Config{Endpoints: os.Args[1:2]})), must(strconv.Atoi(os.Args[2]))
	mutexes := make([]*recipe.RWMutex, count+2)
	for i := range mutexes {
		mutexes[i] = recipe.NewRWMutex(must(concurrency.NewSession(etcd, concurrency.WithTTL(600))), name)
	}
	readers, firstWriter, lastWriter := mutexes[:count], mutexes[count], mutexes[count+1]
	check(firstWriter.Lock())
	reportAndWait("a writer holds the lock")

	var reading, rest sync.WaitGroup
	for _, reader := range readers {
		reading.Go(func() { check(reader.RLock()) })
	}
	reportAndWait("the readers have asked")

	rest.Go(func() { check(lastWriter.Lock()) })
	reportAndWait("another writer has asked")

	begin := time.Now()
	check(firstWriter.Unlock())
	reading.Wait()
	us := time.Since(begin).Microseconds()
	for _, reader := range readers {
		rest.Go(func() { check(reader.RUnlock()) })
	}
	rest.Wait()
	reportAndWait(fmt.Sprintf(`{"us": %d}`, us))
}
