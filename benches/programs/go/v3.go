//go:build v3

package main

import (
	"context"
	"crypto/tls"
	"strings"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	client "go.etcd.io/etcd/client/v3"
)

const childLength = 35

func init() { callerOverV3 = overV3 }

// clientTLS is nil without the arguments ca, cert and key.
func clientTLS(arguments arguments) *tls.Config {
	if arguments["cert"] == "" {
		return nil
	}
	config, err := transport.TLSInfo{TrustedCAFile: arguments["ca"], CertFile: arguments["cert"], KeyFile: arguments["key"]}.ClientConfig()
	if err != nil {
		panic(err)
	}
	return config
}

func connectV3(url string, arguments arguments) *client.Client {
	keys, err := client.New(client.Config{Endpoints: strings.Split(url, ","), TLS: clientTLS(arguments)})
	if err != nil {
		panic(err)
	}
	return keys
}

// overV3 makes the Go client of etcd v3 as it comes, and calls as a program does that was written for it: a directory is all
// that begins with its name. Gets are serializable with quorum=0.
func overV3(url, name string, goroutines int, arguments arguments) func(*caller) bool {
	if prepare := contentionCalls[name]; prepare != nil {
		return contend(prepare, url, arguments.text("name", workloads[name].key), goroutines, arguments)
	}
	keys := connectV3(url, arguments)
	var ofKey []client.OpOption
	if arguments.number("quorum", 1) == 0 {
		ofKey = append(ofKey, client.WithSerializable())
	}
	ofPrefix := append([]client.OpOption{client.WithPrefix()}, ofKey...)
	return func(c *caller) bool {
		if c.name == "put" {
			answer, err := keys.Put(context.Background(), c.ownKey, putValue)
			return err == nil && answer.Header.Revision > 0
		}
		options, count, length := ofKey, 1, c.workload.valueLength
		if c.workload.children > 0 {
			options, count, length = ofPrefix, c.workload.children, childLength
		}
		key := c.workload.key
		if c.name == "own" {
			key = c.ownKey
		}
		answer, err := keys.Get(context.Background(), key, options...)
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
