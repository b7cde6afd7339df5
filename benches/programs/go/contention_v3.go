//go:build v3

package main

import (
	"context"
	"strconv"

	client "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// contender is what one goroutine prepares its call from.
type contender struct {
	etcd                   *client.Client
	url, sharedKey, ownKey string
	arguments              arguments
}

// contentionCalls prepare the counterparts of the calls of benches/programs/c/contention.c.
var contentionCalls = map[string]func(contender) func() bool{
	"swap":      contender.swap,
	"counter":   contender.raiseCounter,
	"free-lock": contender.lockAndUnlock,
	"current":   contender.readCurrent,
}

func contend(prepare func(contender) func() bool, url, key string, goroutines int, arguments arguments) func(*caller) bool {
	clients := make([]*client.Client, int(arguments.number("clients", 1)))
	for i := range clients {
		clients[i] = connectV3(url, arguments)
	}
	calls := make([]func() bool, goroutines)
	for i := range calls {
		calls[i] = prepare(contender{clients[i%len(clients)], url, key, key + "-" + strconv.Itoa(i), arguments})
	}
	return func(c *caller) bool { return calls[c.number]() }
}

// put returns the revision of the write, or 0 if that has failed.
func (c contender) put() int64 {
	response, err := c.etcd.Put(context.Background(), c.ownKey, putValue)
	if err != nil {
		return 0
	}
	return response.Header.Revision
}

func (c contender) putIfAt(revision int64) int64 {
	unchanged := client.Compare(client.ModRevision(c.ownKey), "=", revision)
	response, err := c.etcd.Txn(context.Background()).If(unchanged).Then(client.OpPut(c.ownKey, putValue)).Else(client.OpGet(c.ownKey)).Commit()
	if err != nil || !response.Succeeded {
		return 0
	}
	return response.Header.Revision
}

func (c contender) swap() func() bool {
	var revision int64
	return func() bool {
		if revision == 0 {
			revision = c.put()
		} else {
			revision = c.putIfAt(revision)
		}
		return revision > 0
	}
}

func (c contender) raiseCounter() func() bool {
	addOne := func(stm concurrency.STM) error {
		count, _ := strconv.Atoi(stm.Get(c.sharedKey))
		stm.Put(c.sharedKey, strconv.Itoa(count+1))
		return nil
	}
	return func() bool {
		_, err := concurrency.NewSTM(c.etcd, addOne)
		return err == nil
	}
}

func (c contender) lockAndUnlock() func() bool {
	session, err := concurrency.NewSession(c.etcd, concurrency.WithTTL(600))
	if err != nil {
		panic(err)
	}
	mutex := concurrency.NewMutex(session, c.ownKey)
	return func() bool {
		return mutex.Lock(context.Background()) == nil && mutex.Unlock(context.Background()) == nil
	}
}

func (c contender) readCurrent() func() bool {
	reader, keys := connectV3(c.url, c.arguments), int(c.arguments.number("keys", 0))
	return func() bool {
		written := c.put()
		response, err := reader.Get(context.Background(), "/registry/key-", client.WithPrefix())
		if written == 0 || err != nil || response.Header.Revision < written || len(response.Kvs) != keys {
			return false
		}
		for _, kv := range response.Kvs {
			if len(kv.Value) != len(putValue) {
				return false
			}
		}
		return true
	}
}
