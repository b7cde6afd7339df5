package client

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"example.org/etcd/etcd"
)

func TestAClusterErrorTellsTheOutcome(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer server.Close()
	keys := keysAt(t, server.URL, 2)
	_, err := keys.Update(testContext(t), "/key", "value")
	var cause *etcd.Error
	if all, ok := err.(*ClusterError); !ok || len(all.Errors) != 1 || !errors.As(err, &cause) || cause.Outcome != etcd.MaybeApplied {
		t.Errorf("got %#v with the cause %#v", err, cause)
	}
}
