// Swaps two keys atomically if one has the expected value. The second try finds another value.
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

	if _, err := client.KV().Put(ctx, "active", "blue"); err != nil {
		return err
	}

	for i := 0; i < 2; i++ {
		result, err := client.KV().Txn(ctx).
			If(etcd.Compare(etcd.Value("active"), "=", "blue")).
			Then(etcd.OpPut("active", "green"), etcd.OpPut("standby", "blue")).
			Else(etcd.OpGet("active")).
			Commit()
		if err != nil {
			return err
		}
		if result.Succeeded {
			fmt.Println("switched")
		} else if found := result.Responses[0].Kvs; len(found) > 0 {
			fmt.Printf("not switched: %s is active\n", found[0].Value)
		}
	}
	return nil
}
