package main

import (
	"context"
	"errors"
	"time"

	client "go.etcd.io/etcd/client/v2"
)

const (
	ttlSeconds    = 3600
	ttl           = ttlSeconds * time.Second
	registeredKey = "/registry/key-000001"
)

// everydayCalls are the counterparts of benches/programs/c/everyday.c. Each says whether its answer is right.
var everydayCalls = map[string]func(c *caller, event uint64) bool{
	"missing": func(c *caller, _ uint64) bool {
		_, err := c.keys.Get(context.Background(), "/registry/missing", &c.getOptions)
		return client.IsKeyNotFound(err)
	},
	"refused-create": func(c *caller, _ uint64) bool {
		_, err := c.keys.Create(context.Background(), "/registry/key-000000", putValue)
		var refusal client.Error
		return errors.As(err, &refusal) && refusal.Code == client.ErrorCodeNodeExist
	},
	"refresh": func(c *caller, _ uint64) bool {
		response, err := c.keys.Set(context.Background(), registeredKey, "", &client.SetOptions{TTL: ttl, Refresh: true})
		return err == nil && hasValueAndTTL(response.Node)
	},
	"ttl-set": func(c *caller, _ uint64) bool {
		response, err := c.keys.Set(context.Background(), "/heartbeats/key", putValue, &client.SetOptions{TTL: ttl})
		return err == nil && hasValueAndTTL(response.Node)
	},
	"ttl-listing": func(c *caller, _ uint64) bool {
		response, err := c.keys.Get(context.Background(), "/expiring", &c.getOptions)
		if err != nil {
			return false
		}
		for _, child := range response.Node.Nodes {
			if !hasValueAndTTL(child) {
				return false
			}
		}
		return len(response.Node.Nodes) == c.workload.children
	},
	"queue": func(c *caller, _ uint64) bool {
		response, err := c.keys.CreateInOrder(context.Background(), "/queue", putValue, nil)
		if err != nil || !hasValue(response.Node) || response.Node.Key <= c.lastName {
			return false
		}
		c.lastName = response.Node.Key
		return true
	},
	"new-watcher": func(c *caller, event uint64) bool {
		watcher := c.keys.Watcher("/events", &client.WatcherOptions{AfterIndex: event - 1, Recursive: true})
		response, err := watcher.Next(context.Background())
		return err == nil && hasValue(response.Node) && response.Node.ModifiedIndex == event
	},
}

// register writes the key that is refreshed. That also keeps connecting out of the measured time.
func register(keys client.KeysAPI) {
	if _, err := keys.Set(context.Background(), registeredKey, putValue, &client.SetOptions{TTL: ttl}); err != nil {
		panic(err)
	}
}

func hasValue(node *client.Node) bool {
	return len(node.Value) == len(putValue)
}

func hasValueAndTTL(node *client.Node) bool {
	return hasValue(node) && node.TTL > 0 && node.TTL <= ttlSeconds
}
