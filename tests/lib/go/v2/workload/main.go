// The steps of tests/faults/deployments/table/keys_workload.c on Go's v2 client, with the same arguments.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/client/v2"
)

const key = "/app/key"

type workload struct {
	keys    client.KeysAPI
	value   string
	watcher client.Watcher

	putIndex, seenIndex uint64
}

func main() {
	if len(os.Args) < 6 {
		log.Fatal("usage: workload TIMEOUT_MS VALUE_BYTES USER PASSWORD ENDPOINT...")
	}
	timeout, err := time.ParseDuration(os.Args[1] + "ms")
	check(err)
	size, err := strconv.Atoi(os.Args[2])
	check(err)
	// Without a header timeout, this client never leaves a silent member.
	made, err := client.New(client.Config{
		Username: os.Args[3], Password: os.Args[4], Endpoints: os.Args[5:], HeaderTimeoutPerRequest: timeout / 5,
	})
	check(err)

	w := &workload{keys: client.NewKeysAPI(made), value: strings.Repeat("x", size)}
	steps := map[string]func(context.Context) error{"put": w.put, "get": w.get, "watch": w.watch}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		if err := steps[lines.Text()](ctx); err != nil {
			fmt.Println(strings.ReplaceAll(err.Error(), "\n", " "))
		} else {
			fmt.Println("ok")
		}
		cancel()
	}
}

func (w *workload) put(ctx context.Context) error {
	response, err := w.keys.Set(ctx, key, w.value, &client.SetOptions{TTL: time.Hour})
	if err != nil {
		return err
	}
	w.putIndex = response.Node.ModifiedIndex
	if w.seenIndex == 0 {
		w.seenIndex = w.putIndex
	}
	return nil
}

func (w *workload) get(ctx context.Context) error {
	_, err := w.keys.Get(ctx, key, nil)
	return err
}

func (w *workload) watch(ctx context.Context) error {
	if w.seenIndex == w.putIndex {
		return errors.New("no put has left an event to wait for")
	}
	if w.watcher == nil {
		w.watcher = w.keys.Watcher(key, &client.WatcherOptions{AfterIndex: w.seenIndex})
	}
	for w.seenIndex < w.putIndex {
		event, err := w.watcher.Next(ctx)
		if err != nil {
			return err
		}
		if event.PrevNode == nil || event.PrevNode.ModifiedIndex != w.seenIndex {
			return errors.New("an event is missing or repeated")
		}
		w.seenIndex = event.Node.ModifiedIndex
	}
	return nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
