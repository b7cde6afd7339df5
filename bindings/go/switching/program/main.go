// This program sets and gets /foo at the endpoints in its arguments, and names the kind of each error.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"go.etcd.io/etcd/client/v2"
)

func main() {
	c, err := client.New(client.Config{Endpoints: os.Args[1:], Transport: client.DefaultTransport, HeaderTimeoutPerRequest: time.Second})
	if err != nil {
		log.Fatal(err)
	}
	keys := client.NewKeysAPI(c)
	report(keys.Set(context.Background(), "/foo", "bar", nil))
	report(keys.Get(context.Background(), "/foo", nil))

	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	report(keys.Get(canceled, "/foo", nil))
	expired, cancel := context.WithTimeout(context.Background(), 0)
	defer cancel()
	report(keys.Get(expired, "/foo", nil))
}

func report(response *client.Response, err error) {
	cluster, isCluster := err.(*client.ClusterError)
	switch {
	case err == nil:
		fmt.Println(response.Action, response.Node.Key, response.Node.Value)
	case err == context.Canceled:
		fmt.Println("canceled")
	case err == context.DeadlineExceeded:
		fmt.Println("too late")
	case isCluster:
		fmt.Println(len(cluster.Errors), "endpoints failed")
	default:
		fmt.Println("not etcd")
	}
}
