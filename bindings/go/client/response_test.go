package client

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// The tree passes through the package etcd, too. etcd itself would send 16 MB of keys.
func TestAListingMayHaveTheMostLevels(t *testing.T) {
	const levels = 4095
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		response.Header().Set("X-Etcd-Index", "1")
		fmt.Fprint(response, `{"action":"get","node":`, strings.Repeat(`{"key":"/d","dir":true,"nodes":[`, levels),
			`{"key":"/leaf","value":"deep"}`, strings.Repeat("]}", levels), "}")
	}))
	defer server.Close()
	listing, err := keysAt(t, server.URL, 2).Get(testContext(t), "/", &GetOptions{Recursive: true})
	check(t, err)
	node, depth := listing.Node, 0
	for ; len(node.Nodes) > 0; node = node.Nodes[0] {
		depth++
	}
	if depth != levels || node.Value != "deep" {
		t.Errorf("%d levels end in %q", depth, node.Value)
	}
}
