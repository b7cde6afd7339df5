//go:build v3

package main

import (
	"context"

	client "go.etcd.io/etcd/client/v3"
)

const childLength = 35

func init() { callerOverV3 = overV3 }

// overV3 makes the Go client of etcd v3 as it comes, and calls as a program does that was written for it: a directory is all
// that begins with its name. Gets are linearizable with quorum=1.
func overV3(url string, arguments arguments) func(*caller) bool {
	keys, err := client.New(client.Config{Endpoints: []string{url}})
	if err != nil {
		panic(err)
	}
	var ofKey []client.OpOption
	if arguments.number("quorum", 0) == 0 {
		ofKey = append(ofKey, client.WithSerializable())
	}
	ofPrefix := append([]client.OpOption{client.WithPrefix()}, ofKey...)
	return func(c *caller) bool {
		if c.name == "put" {
			answer, err := keys.Put(context.Background(), c.putKey, putValue)
			return err == nil && answer.Header.Revision > 0
		}
		options, count, length := ofKey, 1, c.workload.valueLength
		if c.workload.children > 0 {
			options, count, length = ofPrefix, c.workload.children, childLength
		}
		answer, err := keys.Get(context.Background(), c.workload.key, options...)
		if err != nil || answer.Header.Revision <= 0 || len(answer.Kvs) != count {
			return false
		}
		for _, kv := range answer.Kvs {
			if len(kv.Value) != length {
				return false
			}
		}
		return true
	}
}
