// The scenarios of tests/scenarios/README.md in Go. Run by scripts/check-scenarios, which compares the output with expected.txt.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"example.org/etcd/etcd"
)

// Without a limit: the script has one for the whole program.
var ctx = context.Background()

var client *etcd.Client

// What a scenario cannot go on without.
func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func clientOf(endpoints ...string) *etcd.Client {
	return must(etcd.New(etcd.Config{Endpoints: endpoints}))
}

func main() {
	log.SetFlags(0)
	endpoints := os.Getenv("ETCD_ENDPOINTS")
	if len(os.Args) != 2 || endpoints == "" {
		log.Fatalf("usage: ETCD_ENDPOINTS=URL[,URL...] %s PREFIX", os.Args[0])
	}
	prefix = os.Args[1]
	client = clientOf(strings.Split(endpoints, ",")...)

	version()
	setAndGet()
	createUpdateDelete()
	values()
	missingKey()
	compare()
	createInOrder()
	directories()
	ttl()
	watches()
	deadline()
	cancel()
	noEndpointReachable()
	members()
	server()
	invalidArgument()
	future()
	must(client.Delete(ctx, prefix, &etcd.DeleteOptions{Recursive: true}))
	closed()
}
