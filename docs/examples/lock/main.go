// Takes a lock, and makes a write that etcd refuses if the lock has been lost.
package main

import (
	"context"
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

	options := &etcd.LockOptions{TTL: 10 * time.Second}
	return client.WithLock(ctx, "nightly", options, func(ctx context.Context, lock *etcd.Lock) error {
		if _, err := client.KV().Put(ctx, "report", "done", etcd.WithFence(lock)); err != nil {
			return err
		}
		fmt.Println("the report is stored")
		return nil
	})
}
