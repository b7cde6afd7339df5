// Increments a counter that other programs may increment at the same time.
package main

import (
	"context"
	"fmt"
	"log"
	"strconv"
	"time"

	"example.org/etcd/etcd"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func addOne(value []byte) ([]byte, error) {
	if value == nil { // the key is missing
		return []byte("1"), nil
	}
	count, err := strconv.Atoi(string(value))
	return []byte(strconv.Itoa(count + 1)), err
}

func run() error {
	client, err := etcd.FromEnv(etcd.Config{})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	for i := 0; i < 3; i++ {
		visits, err := client.KV().Update(ctx, "visits", addOne)
		if err != nil {
			return err
		}
		fmt.Printf("visits: %s\n", visits)
	}
	_, err = client.KV().Delete(ctx, "visits")
	return err
}
