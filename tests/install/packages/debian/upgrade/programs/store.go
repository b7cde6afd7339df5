// store.c in Go.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"example.org/etcd/etcd"
)

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func main() {
	ctx := context.Background()
	client := must(etcd.New(etcd.Config{Endpoints: []string{os.Getenv("ETCD_ENDPOINTS")}}))
	defer client.Close()
	if len(os.Args) > 2 {
		must(client.Set(ctx, os.Args[1], os.Args[2], nil))
	}
	fmt.Println(must(client.Get(ctx, os.Args[1], nil)).Node.Value)
}
