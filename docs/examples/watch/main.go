// Prints all keys with a prefix and then their changes, until one is deleted.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"example.org/etcd/etcd"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	client, err := etcd.FromEnv(etcd.Config{})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	kv := client.KV()
	if _, err := kv.Put(ctx, "jobs/1", "new"); err != nil {
		return err
	}

	watcher, err := kv.Watcher("jobs/", etcd.WithPrefix(), etcd.WithState())
	if err != nil {
		return err
	}
	defer watcher.Stop()
	if err := watcher.Ready(ctx); err != nil {
		return err
	}

	// These writes stand for another program.
	if _, err := kv.Put(ctx, "jobs/1", "done"); err != nil {
		return err
	}
	if _, err := kv.Delete(ctx, "jobs/1"); err != nil {
		return err
	}

	for {
		batch, err := watcher.Next(ctx)
		if failure, ok := errors.AsType[*etcd.Error](err); ok && failure.Transient {
			continue // an outage: the watcher resumes where it was
		} else if err != nil {
			return err
		}
		if batch.IsState {
			fmt.Println("all keys:")
		}
		for _, event := range batch.Events {
			if event.Type != etcd.EventTypePut {
				fmt.Printf("%s is gone\n", event.Kv.Key)
				return nil
			}
			fmt.Printf("%s = %s\n", event.Kv.Key, event.Kv.Value)
		}
	}
}
