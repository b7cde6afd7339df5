package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	client "go.etcd.io/etcd/client/v2"
)

const (
	warming = iota
	measuring
	measured
	resting
)

// workload is what benches/programs/c/workload.h has.
type workload struct {
	key                   string
	valueLength, children int
}

var workloads = map[string]workload{
	"get":       {"/bench/value", 100, 0},
	"put":       {"/bench/put", 100, 0},
	"large":     {"/bench/large", 10240, 0},
	"directory": {"/bench/directory", 0, 1000},
	"listing":   {"/bench/listing", 0, 100000},
	"watch":     {"/bench/watch", 0, 0},
	"own":       {"/bench/own", 100, 0},
	"swap":      {"/bench/swap", 0, 0},
	"counter":   {"/bench/counter", 0, 0},
	"free-lock": {"/bench/lock", 0, 0},
	"current":   {"/bench/elsewhere", 0, 0},
}

var putValue = strings.Repeat("p", 100)

// callerOverV3 is there in the program that is built with the tag v3 (v3.go): the other one must not carry gRPC with it.
var callerOverV3 func(url, name string, goroutines int, arguments arguments) func(*caller) bool

// caller is what a goroutine makes its calls with.
type caller struct {
	keys     client.KeysAPI
	overV3   func(*caller) bool // nil where the v2 client is measured
	name     string
	number   int
	workload workload
	ownKey   string
	first    uint64
	calls    uint64
	watcher  client.Watcher
	everyday func(*caller, uint64) bool // one of everydayCalls, or nil
	lastName string                     // of an in-order create

	getOptions client.GetOptions
}

// call makes one call, and says whether its answer is right.
func (c *caller) call(event uint64) bool {
	if c.overV3 != nil {
		return c.overV3(c)
	}
	if c.everyday != nil {
		return c.everyday(c, event)
	}
	var response *client.Response
	var err error
	switch c.name {
	case "put":
		response, err = c.keys.Set(context.Background(), c.ownKey, putValue, nil)
	case "own":
		response, err = c.keys.Get(context.Background(), c.ownKey, &c.getOptions)
	case "watch":
		if event == c.first {
			c.watcher = c.keys.Watcher(c.workload.key, &client.WatcherOptions{AfterIndex: event - 1})
		}
		response, err = c.watcher.Next(context.Background())
	default:
		response, err = c.keys.Get(context.Background(), c.workload.key, &c.getOptions)
	}
	if err != nil || response.Node == nil || response.Index == 0 {
		return false
	}
	if c.name == "watch" {
		return response.Node.ModifiedIndex == event
	}
	return len(response.Node.Value) == c.workload.valueLength && len(response.Node.Nodes) == c.workload.children
}

// measure runs goroutines as benches/programs/c/measure.h runs threads, and prints the same line.
func measure(arguments arguments, url, name string, goroutines int, seconds float64) {
	maker := caller{name: name, workload: workloads[name]}
	if callerOverV3 != nil {
		maker.overV3 = callerOverV3(url, name, goroutines, arguments)
	} else {
		maker.keys = connect(url, arguments)
		maker.getOptions.Quorum = arguments.number("quorum", 1) != 0
		if maker.everyday = everydayCalls[name]; maker.everyday != nil {
			maker.workload.children = int(arguments.number("children", 0))
			register(maker.keys)
		}
	}
	first, events := uint64(arguments.number("first", 1)), uint64(arguments.number("events", 0))
	eventOf := func(call uint64) uint64 {
		if events == 0 {
			return first + call
		}
		return first + call%events
	}
	callerOf := func(number int) *caller {
		caller := maker
		caller.number = number
		caller.ownKey, caller.first = caller.workload.key+"-"+strconv.Itoa(number), first
		return &caller
	}
	if calls := uint64(arguments.number("calls", 0)); calls > 0 {
		makeCalls(callerOf(0), calls, eventOf, int(arguments.number("server", 0)))
		return
	}

	callers, tallies := make([]*caller, goroutines), make([]tally, goroutines)
	for number := range callers {
		callers[number] = callerOf(number)
	}
	for turns := turnsOf(arguments, seconds); turns.next(); {
		var phase atomic.Int32
		var wait sync.WaitGroup
		work := func(number int) {
			defer wait.Done()
			caller := callers[number]
			for ; phase.Load() != resting; caller.calls++ {
				begin := time.Now()
				right := caller.call(eventOf(caller.calls))
				duration := time.Since(begin)
				if !right {
					tallies[number].errors++
				} else {
					turns.countSuccess(&tallies[number], phase.Load(), duration)
				}
			}
		}
		wait.Add(goroutines)
		for number := range callers {
			go work(number)
		}
		time.Sleep(time.Duration(turns.warm * 1e9))
		start := turns.startMeasuring()
		phase.Store(measuring)
		time.Sleep(time.Duration(turns.seconds * 1e9))
		phase.Store(measured)
		turns.stopMeasuring(start)
		phase.Store(resting)
		wait.Wait()
		turns.print(tallies)
	}
}

func makeCalls(caller *caller, calls uint64, eventOf func(uint64) uint64, server int) {
	errors, serverUs, begin := 0, processorUsOf(server), time.Now()
	for call := range calls {
		if !caller.call(eventOf(call)) {
			errors++
		}
		if call == 0 {
			fmt.Println("answered")
		}
	}
	seconds := time.Since(begin).Seconds()
	serverUs = processorUsOf(server) - serverUs
	fmt.Printf(`{"calls": %d, "errors": %d, "peak_kb": %d, "calls_per_second": %.2f, "server_us": %.2f}`+"\n",
		calls, errors, status("VmHWM"), float64(calls)/seconds, serverUs/float64(calls))
	if errors > 0 {
		os.Exit(1)
	}
}
