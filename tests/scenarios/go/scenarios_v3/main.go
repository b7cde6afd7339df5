// The scenarios of tests/scenarios/v3.md in Go. Run by scripts/check-scenarios, which compares the output with expected-v3.txt.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"example.org/etcd/etcd"
)

const ttl = 600 * time.Second

var (
	ctx    = context.Background() // the script limits the whole program
	client *etcd.Client
	kv     etcd.KV
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	log.SetFlags(0)
	endpoints := os.Getenv("ETCD_ENDPOINTS")
	if len(os.Args) != 2 || os.Args[1] == "" || endpoints == "" {
		log.Fatalf("usage: ETCD_ENDPOINTS=URL[,URL...] %s PREFIX", os.Args[0])
	}
	client = must(etcd.New(etcd.Config{Endpoints: strings.Split(endpoints, ","), Namespace: os.Args[1]}))
	defer client.Close()
	kv = client.KV()

	putAndGet()
	anyBytes()
	ranges()
	scan()
	deleteRange()
	compareAndSwap()
	transaction()
	refusal()
	watch()
	watchWithState()
	mirror()
	lease()
	session()
	registration()
	lostLock(lock())
	maintenance()
	must(kv.Delete(ctx, "", etcd.WithFromKey()))
}

func maintenance() {
	scenario("maintenance")
	statement("the database has a size", must(client.Status(ctx, "")).DBSize > 0)
	statement("there is no alarm", len(must(client.AlarmList(ctx))) == 0)
	statement("the metrics have a counter", strings.Contains(must(client.Metrics("")), " counter"))
}
