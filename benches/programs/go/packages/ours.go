//go:build cgo

package main

import (
	"context"

	"example.org/etcd/etcd"
)

func connect(url string) client {
	c := must(etcd.New(etcd.Config{Endpoints: []string{url}}))
	kv := c.KV()
	var mirror *etcd.Mirror
	return client{
		get: func(key string) []byte { return must(kv.Get(background, key)).Kvs[0].Value },
		put: func(key, value string) { must(kv.Put(background, key, value)) },
		read: func(prefix string) table {
			items := must(kv.Get(background, prefix, etcd.WithPrefix())).Kvs
			found := make(table, len(items))
			for _, item := range items {
				found[string(item.Key)] = item.Value
			}
			return found
		},
		follow: func(ctx context.Context, prefix string, keys int, ready func()) {
			seen, responses := table{}, kv.Watch(ctx, prefix, etcd.WithPrefix())
			for ready(); len(seen) < keys; {
				for _, event := range (<-responses).Events {
					seen[string(event.Kv.Key)] = event.Kv.Value
				}
			}
		},
		mirror: func(prefix string) func(string) []byte {
			if mirror != nil {
				mirror.Close()
			}
			mirror = must(c.Mirror(prefix))
			must(0, mirror.Wait(background, 0))
			return func(key string) []byte { return must(mirror.Value(key)) }
		},
	}
}
