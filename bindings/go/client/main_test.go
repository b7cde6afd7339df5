// These tests are about what the original does not have. Those that run on both are in ../switching.
package client

import (
	"context"
	"runtime"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func clientWith(t *testing.T, config Config) Client {
	t.Helper()
	c, err := New(config)
	check(t, err)
	t.Cleanup(func() { runtime.KeepAlive(c) })
	return c
}

func keysAt(t *testing.T, endpoint string, protocol int) KeysAPI {
	t.Helper()
	c, err := New(Config{Endpoints: []string{endpoint}, Adjust: func(settings *etcd.Config) { settings.Protocol = protocol }})
	check(t, err)
	return NewKeysAPI(c)
}

func set(t *testing.T, keys KeysAPI, key string) (index uint64) {
	t.Helper()
	response, err := keys.Set(testContext(t), key, "value", nil)
	check(t, err)
	return response.Node.ModifiedIndex
}
