// These tests run on go.etcd.io/etcd/client/v2 and on its replacement; the script run starts them.
// Wherever an expectation depends on ours or overV2, docs/guide/from-v2-clients.md lists the difference.
package switching

import (
	"context"
	"flag"
	"fmt"
	"reflect"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

var (
	etcdProgram = flag.String("etcd", "etcd", "the server's program")
	overV2      = flag.Bool("v2", true, "whether the server is to serve v2")
	program     = flag.String("program", "", "the build of program/main.go")

	ours = reflect.TypeFor[client.Config]().PkgPath() == "example.org/etcd/client"
)

// Only a failing test waits for this long.
const patience = time.Minute

func within(t *testing.T, limit time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	t.Cleanup(cancel)
	return ctx
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func either[T any](condition bool, then, otherwise T) T {
	if condition {
		return then
	}
	return otherwise
}

func errorOf[T any](_ T, err error) error { return err }

func eventually(t *testing.T, try func() error) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for err := try(); err != nil; err = try() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func newClient(t *testing.T, config client.Config) client.Client {
	t.Helper()
	c, err := client.New(config)
	check(t, err)
	return c
}

func clientAt(t *testing.T, endpoints ...string) client.Client {
	return newClient(t, client.Config{Endpoints: endpoints})
}

func keysAt(t *testing.T, endpoints ...string) client.KeysAPI {
	return client.NewKeysAPI(clientAt(t, endpoints...))
}

// Sets a key, also across an election, and returns the index of the write.
func write(t *testing.T, keys client.KeysAPI, key, value string) (index uint64) {
	t.Helper()
	eventually(t, func() error {
		response, err := keys.Set(within(t, 2*time.Second), key, value, nil)
		if err == nil {
			index = response.Node.ModifiedIndex
		}
		return err
	})
	return index
}

// Describes a result without its indexes, which differ between servers.
func show(response *client.Response, err error) string {
	switch err := err.(type) {
	case nil:
		return response.Action + showNode(response.Node) + either(response.PrevNode != nil, " was", "") + showNode(response.PrevNode)
	case client.Error:
		return fmt.Sprint("refused ", err.Code)
	case *client.ClusterError:
		return "cluster error"
	}
	return err.Error()
}

func showNode(node *client.Node) string {
	if node == nil {
		return ""
	}
	text := " " + node.Key + either(node.Dir, "/", "="+node.Value) + either(node.Expiration != nil, "(ttl)", "")
	for _, child := range node.Nodes {
		text += showNode(child)
	}
	return text
}
