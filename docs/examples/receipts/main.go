// Takes a job out of the store. With receipts, a lost response does not leave it in doubt who has got the job.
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
	client, err := etcd.FromEnv(etcd.Config{Receipts: "receipts/"})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	if _, err := client.KV().Put(ctx, "queue/7", "new"); err != nil {
		return err
	}
	taken, err := client.KV().Delete(ctx, "queue/7") // ctx outlasts an election
	if err != nil {
		return err
	}
	fmt.Println("jobs taken:", taken.Count)
	return nil
}
