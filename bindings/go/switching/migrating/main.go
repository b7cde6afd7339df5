// The program that cli/tests/migration/run moves from v2 to v3. It keeps its position in etcd.
//
//	migrating ENDPOINTS write          prints the number of rounds done after each, until SIGTERM
//	migrating ENDPOINTS check ROUNDS   expects exactly the keys of so many rounds
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/client/v2"
)

const ttl = time.Hour

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

func get(keys client.KeysAPI, key string) *client.Node {
	return must(keys.Get(ctx, key, &client.GetOptions{Sort: true, Quorum: true})).Node
}

func item(round int) string { return fmt.Sprintf("/app/items/%08d", round) }

func write(keys client.KeysAPI) {
	running, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()
	if _, err := keys.Get(ctx, "/app", &client.GetOptions{Quorum: true}); client.IsKeyNotFound(err) {
		must(keys.Create(ctx, "/app/_rounds", "0"))
		must(keys.Set(ctx, "/app/empty", "", &client.SetOptions{Dir: true}))
		must(keys.Set(ctx, "/app/alive", "yes", &client.SetOptions{TTL: ttl}))
	}
	for round := must(strconv.Atoi(get(keys, "/app/_rounds").Value)); running.Err() == nil; round++ {
		value := strconv.Itoa(round)
		must(keys.Create(ctx, item(round), value))
		must(keys.CreateInOrder(ctx, "/app/queue", value, nil))
		if round%2 == 1 {
			must(keys.Delete(ctx, get(keys, "/app/queue").Nodes[0].Key, &client.DeleteOptions{PrevValue: strconv.Itoa(round / 2)}))
		}
		must(keys.Set(ctx, "/app/alive", "", &client.SetOptions{TTL: ttl, Refresh: true, PrevExist: client.PrevExist}))
		must(keys.Set(ctx, "/app/_rounds", strconv.Itoa(round+1), &client.SetOptions{PrevValue: value}))
		fmt.Println(round + 1)
	}
}

func expect[T comparable](what string, found, wanted T) {
	if found != wanted {
		log.Fatalf("%s: found %v, expected %v", what, found, wanted)
	}
}

func check(keys client.KeysAPI, rounds int) {
	items, queue := get(keys, "/app/items").Nodes, get(keys, "/app/queue").Nodes
	expect("the hidden key", get(keys, "/app/_rounds").Value, strconv.Itoa(rounds))
	expect("the number of items", len(items), rounds)
	for round, node := range items {
		expect("an item", node.Key, item(round))
		expect(node.Key, node.Value, strconv.Itoa(round))
	}
	expect("the length of the queue", len(queue), rounds-rounds/2)
	for place, node := range queue {
		expect(node.Key, node.Value, strconv.Itoa(rounds/2+place))
	}
	expect("the empty directory", get(keys, "/app/empty").Dir, true)
	expect("a TTL", get(keys, "/app/alive").TTL > 0, true)
	expect("the nodes at the top", len(get(keys, "/").Nodes), 1)
}

func main() {
	keys := client.NewKeysAPI(must(client.New(client.Config{Endpoints: strings.Split(os.Args[1], ",")})))
	if os.Args[2] == "write" {
		write(keys)
	} else {
		check(keys, must(strconv.Atoi(os.Args[3])))
	}
}
