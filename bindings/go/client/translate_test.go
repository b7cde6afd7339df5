package client

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"example.org/etcd/etcd"
)

func TestAClusterErrorTellsTheOutcome(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.Method != http.MethodGet {
			panic(http.ErrAbortHandler)
		}
		// The read before the write.
		response.Header().Set("X-Etcd-Index", "1")
		io.WriteString(response, `{"action":"get","node":{"key":"/key","value":""}}`)
	}))
	defer server.Close()
	keys := keysAt(t, server.URL, 2)
	_, err := keys.Update(testContext(t), "/key", "value")
	var cause *etcd.Error
	if all, ok := err.(*ClusterError); !ok || len(all.Errors) != 1 || !errors.As(err, &cause) || cause.Outcome != etcd.MaybeApplied {
		t.Errorf("got %#v with the cause %#v", err, cause)
	}
}
