// Command packages URL runs the tasks of benches/drivers/languages: with cgo by our package, and without by clientv3.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const lookups = 1000

type table = map[string][]byte

type client struct {
	get  func(key string) []byte
	put  func(key, value string)
	read func(prefix string) table
	// follow watches a prefix, says when the watch is established, and returns when a map has that many keys.
	follow func(ctx context.Context, prefix string, keys int, ready func())
	// mirror replaces the former mirror, and returns its lookup.
	mirror func(prefix string) func(key string) []byte
}

var background = context.Background()

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func expect(isRight bool) {
	if !isRight {
		panic("a wrong answer")
	}
}

func processorMicroseconds() float64 {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e3
}

func repeat(goroutines int, seconds float64, unitsPerStep int, step func()) {
	var group sync.WaitGroup
	var steps atomic.Int64
	end := time.Now().Add(time.Duration(seconds * float64(time.Second)))
	start := processorMicroseconds()
	for range goroutines {
		group.Go(func() {
			for more := true; more; more = time.Now().Before(end) {
				step()
				steps.Add(1)
			}
		})
	}
	group.Wait()
	fmt.Println(processorMicroseconds()-start, int(steps.Load())*unitsPerStep)
}

func watch(c client, prefix string, keys int) {
	ctx, cancel := context.WithCancel(background)
	defer cancel()
	var start float64
	c.follow(ctx, prefix, keys, func() {
		fmt.Println("ready")
		start = processorMicroseconds()
	})
	fmt.Println(processorMicroseconds()-start, keys)
}

// openMirror returns a step of lookups.
func openMirror(c client, prefix string, keys int) func() {
	lookup, scattered, next := c.mirror(prefix), make([]string, keys), 0
	for number := range keys {
		scattered[number] = fmt.Sprintf("%s%06d", prefix, number*7919%keys)
	}
	fmt.Println("ready")
	return func() {
		for _, key := range scattered[next : next+lookups] {
			expect(len(lookup(key)) == 100)
		}
		next = (next + lookups) % keys
	}
}

func main() {
	c, value := connect(os.Args[1]), strings.Repeat("v", 100)
	var name, prefix string
	var keys int
	var seconds float64
	var lookUp func()
	get := func() { expect(len(c.get(prefix)) == 100) }
	for {
		if _, err := fmt.Scanln(&name, &prefix, &keys, &seconds); err != nil {
			return
		}
		switch name {
		case "get":
			repeat(1, seconds, 1, get)
		case "gets":
			repeat(16, seconds, 1, get)
		case "put":
			repeat(1, seconds, 1, func() { c.put(prefix, value) })
		case "range":
			repeat(1, seconds, keys, func() { expect(len(c.read(prefix)) == keys) })
		case "watch":
			watch(c, prefix, keys)
		case "mirror":
			lookUp = openMirror(c, prefix, keys)
		case "lookup":
			repeat(1, seconds, lookups, lookUp)
		default:
			panic("there is no task " + name)
		}
	}
}
