// Keeps a key in etcd while the program runs. After a crash, the key expires within 10 seconds.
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

	service, err := client.Register("services/web/1", "10.0.0.7:80", 10*time.Second)
	if err != nil {
		return err
	}
	if err := service.Wait(ctx); err != nil { // until etcd has the key
		return err
	}

	found, err := client.KV().Get(ctx, "services/web/1")
	if err != nil {
		return err
	}
	for _, item := range found.Kvs {
		fmt.Printf("serving at %s\n", item.Value)
	}

	return service.Close(ctx) // deletes the key
}
