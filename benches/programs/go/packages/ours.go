//go:build cgo

package main

import (
	"context"
	"maps"
	"sync"
	"time"

	"example.org/etcd/client"
	"example.org/etcd/etcd"
)

type (
	v2Node           = client.Node
	v2GetOptions     = client.GetOptions
	v2WatcherOptions = client.WatcherOptions
)

func newV2Keys(url string) client.KeysAPI {
	return client.NewKeysAPI(must(client.New(client.Config{Endpoints: []string{url}})))
}

func packageOperations(url string, protocol int) operations {
	c := must(etcd.New(etcd.Config{Endpoints: []string{url}, Protocol: protocol}))
	all := keysOperations(c)
	maps.Copy(all, kvOperations(c))
	maps.Copy(all, recipeOperations(c))
	return all
}

func lengthOfTree(node *etcd.Node) int {
	length := len(node.Value)
	for _, child := range node.Nodes {
		length += lengthOfTree(child)
	}
	return length
}

func keysOperations(c *etcd.Client) operations {
	keys := c.Keys()
	recursive := &etcd.GetOptions{Recursive: true}
	return operations{
		"keys-get":   func(j job) int { return lengthOfTree(must(keys.Get(background, j.key, nil)).Node) },
		"keys-list":  func(j job) int { return lengthOfTree(must(keys.Get(background, j.key, recursive)).Node) },
		"keys-set":   func(j job) int { return lengthOfTree(must(keys.Set(background, j.key, j.value, nil)).Node) },
		"keys-queue": func(j job) int { return lengthOfTree(must(keys.CreateInOrder(background, j.key, j.value, nil)).Node) },
		"keys-watch": func(j job) (length int) {
			watcher := must(keys.Watcher(j.key, &etcd.WatcherOptions{Recursive: true, AfterIndex: uint64(j.after)}))
			defer watcher.Stop()
			for range j.keys {
				length += lengthOfTree(must(watcher.Next(background)).Node)
			}
			return length
		},
	}
}

func kvOperations(c *etcd.Client) operations {
	kv := c.KV()
	read := func(key string, options ...etcd.OpOption) (length int) {
		for _, one := range must(kv.Get(background, key, options...)).Kvs {
			length += len(one.Value)
		}
		return length
	}
	return operations{
		"get":   func(j job) int { return read(j.key) },
		"range": func(j job) int { return read(j.key, etcd.WithPrefix()) },
		"scan": func(j job) (length int) {
			for one, err := range kv.Scan(background, j.key, etcd.WithPrefix()) {
				check(err)
				length += len(one.Value)
			}
			return length
		},
		"put": func(j job) int {
			must(kv.Put(background, j.key, j.value))
			return 0
		},
		"txn": func(j job) int {
			var puts []etcd.Op
			for number := range j.keys {
				puts = append(puts, etcd.OpPut(j.numberedKey(number), j.value))
			}
			must(kv.Txn(background).If(etcd.Compare(etcd.KeyVersion(j.key), "=", 0)).Then(puts...).Commit())
			return 0
		},
		"update": func(j job) (length int) {
			must(kv.Update(background, j.key, func(old []byte) ([]byte, error) {
				length = len(old)
				return []byte(j.value), nil
			}))
			return length
		},
		"watch": func(j job) (length int) {
			ctx, cancel := context.WithCancel(background)
			defer cancel()
			responses := kv.Watch(ctx, j.key, etcd.WithPrefix(), etcd.WithRev(j.after+1))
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
	}
}

func loadMirror(c *etcd.Client, prefix string) *etcd.Mirror {
	mirror := must(c.Mirror(prefix))
	check(mirror.Wait(background, 0))
	return mirror
}

// prepareLookups returns a function that looks up each key of the job once.
func prepareLookups(c *etcd.Client, j job) func() int {
	mirror := loadMirror(c, j.key)
	scattered := make([]string, j.keys)
	for number := range scattered {
		scattered[number] = j.numberedKey(number * 7919 % j.keys)
	}
	return func() (length int) {
		for _, key := range scattered {
			length += len(must(mirror.Value(key)))
		}
		return length
	}
}

func recipeOperations(c *etcd.Client) operations {
	session := sync.OnceValue(func() *etcd.Session { return must(c.NewSession(background, time.Minute)) })
	lookups := map[string]func() int{}
	return operations{
		"mirror": func(j job) (length int) {
			mirror := loadMirror(c, j.key)
			defer mirror.Close()
			for _, value := range must(mirror.Map()) {
				length += len(value)
			}
			return length
		},
		"lookup": func(j job) int {
			if lookups[j.key] == nil {
				lookups[j.key] = prepareLookups(c, j)
			}
			return lookups[j.key]()
		},
		"lease": func(job) int {
			id := must(c.Grant(background, time.Minute)).ID
			must(c.KeepAliveOnce(background, id))
			check(c.Revoke(background, id))
			return 0
		},
		"lock": func(j job) int {
			check(must(session().Lock(background, j.key, "")).Unlock(background))
			return 0
		},
	}
}
