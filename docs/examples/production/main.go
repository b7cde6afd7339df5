// A client for a service in production. The endpoints, TLS and the user come from etcdctl's variables.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"example.org/etcd/etcd"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	config := etcd.Config{
		WaitForReady:   true,
		RequestTimeout: 10 * time.Second,
		SelectBalanced: true,
		Receipts:       "shop-receipts/",
		LogLevel:       etcd.LogInfo,
		Log:            func(level etcd.LogLevel, message string) { log.Printf("etcd %s: %s", level, message) },
	}
	if id, ok := os.LookupEnv("SHOP_CLUSTER_ID"); ok {
		config.Settings = etcd.Settings{"cluster_id": id}
	}
	client, err := etcd.FromEnv(config)
	if err != nil {
		return err
	}
	defer client.Close() // releases locks and registrations

	start, cancel := context.WithTimeout(context.Background(), 60*time.Second) // the first call waits for etcd
	defer cancel()
	if _, err := client.KV().Put(start, "shop/version", "1.4"); err != nil {
		return err
	}
	fmt.Println("ready") // the service runs here
	return nil
}
