// Writes two keys, and reads all keys with their prefix.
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
	client, err := etcd.FromEnv(etcd.Config{WaitForReady: true})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	kv := client.KV()
	if _, err := kv.Put(ctx, "hello/en", "Hello"); err != nil {
		return err
	}
	if _, err := kv.Put(ctx, "hello/de", "Hallo"); err != nil {
		return err
	}

	found, err := kv.Get(ctx, "hello/", etcd.WithPrefix())
	if err != nil {
		return err
	}
	for _, item := range found.Kvs {
		fmt.Printf("%s = %s\n", item.Key, item.Value)
	}
	return nil
}
