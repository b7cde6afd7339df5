//go:build !cgo

package main

import (
	"context"
	"sync"

	"go.etcd.io/etcd/client/v2"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

type (
	v2Node           = client.Node
	v2GetOptions     = client.GetOptions
	v2WatcherOptions = client.WatcherOptions
)

func newV2Keys(url string) client.KeysAPI {
	return client.NewKeysAPI(must(client.New(client.Config{Endpoints: []string{url}})))
}

func packageOperations(url string, _ int) operations {
	c := must(clientv3.New(clientv3.Config{Endpoints: []string{url}}))
	session := sync.OnceValue(func() *concurrency.Session { return must(concurrency.NewSession(c)) })
	read := func(key string, options ...clientv3.OpOption) (length int) {
		for _, one := range must(c.Get(background, key, options...)).Kvs {
			length += len(one.Value)
		}
		return length
	}
	return operations{
		"get":   func(j job) int { return read(j.key) },
		"range": func(j job) int { return read(j.key, clientv3.WithPrefix()) },
		"put": func(j job) int {
			must(c.Put(background, j.key, j.value))
			return 0
		},
		"txn": func(j job) int {
			var puts []clientv3.Op
			for number := range j.keys {
				puts = append(puts, clientv3.OpPut(j.numberedKey(number), j.value))
			}
			must(c.Txn(background).If(clientv3.Compare(clientv3.Version(j.key), "=", 0)).Then(puts...).Commit())
			return 0
		},
		"update": func(j job) (length int) {
			must(concurrency.NewSTM(c, func(stm concurrency.STM) error {
				length = len(stm.Get(j.key))
				stm.Put(j.key, j.value)
				return nil
			}))
			return length
		},
		"watch": func(j job) (length int) {
			ctx, cancel := context.WithCancel(background)
			defer cancel()
			responses := c.Watch(ctx, j.key, clientv3.WithPrefix(), clientv3.WithRev(j.after+1))
			for seen := 0; seen < j.keys; {
				response := <-responses
				check(response.Err())
				seen += len(response.Events)
				for _, event := range response.Events {
					length += len(event.Kv.Value)
				}
			}
			return length
		},
		"lease": func(job) int {
			id := must(c.Grant(background, 60)).ID
			must(c.KeepAliveOnce(background, id))
			must(c.Revoke(background, id))
			return 0
		},
		"lock": func(j job) int {
			mutex := concurrency.NewMutex(session(), j.key)
			check(mutex.Lock(background))
			check(mutex.Unlock(background))
			return 0
		},
	}
}
