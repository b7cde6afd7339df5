//go:build !cgo

package main

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func connect(url string) client {
	kv := must(clientv3.New(clientv3.Config{Endpoints: []string{url}}))
	return client{
		get: func(key string) []byte { return must(kv.Get(background, key)).Kvs[0].Value },
		put: func(key, value string) { must(kv.Put(background, key, value)) },
		read: func(prefix string) table {
			items := must(kv.Get(background, prefix, clientv3.WithPrefix())).Kvs
			found := make(table, len(items))
			for _, item := range items {
				found[string(item.Key)] = item.Value
			}
			return found
		},
		follow: func(ctx context.Context, prefix string, keys int, ready func()) {
			seen, responses := table{}, kv.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
			<-responses
			for ready(); len(seen) < keys; {
				for _, event := range (<-responses).Events {
					seen[string(event.Kv.Key)] = event.Kv.Value
				}
			}
		},
	}
}
