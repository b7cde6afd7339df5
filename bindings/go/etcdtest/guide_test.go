package etcdtest_test

import (
	"context"
	"testing"

	"example.org/etcd/etcdtest"
)

// docs/guide/testing.md shows this test.
func TestAValueSurvivesARestart(t *testing.T) {
	server := etcdtest.Start(t)
	kv := server.Client(t).KV()
	if _, err := kv.Put(context.Background(), "a", "1"); err != nil {
		t.Fatal(err)
	}
	server.Restart(t)
	if got, err := kv.Get(context.Background(), "a"); err != nil || len(got.Kvs) != 1 {
		t.Fatal(got, err)
	}
}
