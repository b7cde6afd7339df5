// Sets a key, reads it back, asks for one that is not there, and sees its own writes in a watch. ETCD_ENDPOINTS or the
// variables of etcdctl say where the cluster is.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"example.org/etcd/etcd"
)

const directory = "/example/go"

func watchOwnWrites(ctx context.Context, client *etcd.Client, afterIndex uint64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the watch
	events, err := client.Watch(ctx, directory, &etcd.WatcherOptions{AfterIndex: afterIndex, Recursive: true})
	if err != nil {
		return err
	}
	if _, err := client.Set(ctx, directory+"/bar", "baz", &etcd.SetOptions{TTL: time.Minute}); err != nil {
		return err
	}
	event := <-events
	if event.Err != nil {
		return event.Err
	}
	fmt.Printf("watch: %s of %s to %q\n", event.Action, event.Node.Key, event.Node.Value)
	return nil
}

func run() error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	client, err := etcd.FromEnv(etcd.Config{})
	if err != nil {
		return err
	}
	defer client.Close()

	if _, err := client.Set(ctx, directory+"/foo", "bar", nil); err != nil {
		return err
	}
	got, err := client.Get(ctx, directory+"/foo", nil)
	if err != nil {
		return err
	}
	fmt.Printf("get: %s is %q\n", got.Node.Key, got.Node.Value)

	_, err = client.Get(ctx, directory+"/not-there", nil)
	if !errors.Is(err, etcd.KeyNotFound) {
		return fmt.Errorf("a key that is not there: %v", err)
	}
	fmt.Println("get:", err)
	return watchOwnWrites(ctx, client, got.Index)
}

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}
