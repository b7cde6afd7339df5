package etcd_test

import (
	"errors"
	"os"
	"testing"

	"example.org/etcd/etcd"
)

func TestABinaryValueComesBackAsTheSameBytesOrIsRefused(t *testing.T) {
	client, ctx := clientOf(t, os.Getenv("ETCD_ENDPOINTS")), testContext(t)
	const key, anyBytes = "/go-test-binary", "a\x00\xff\xc3"
	if _, err := client.Set(ctx, key, "text", nil); err != nil {
		t.Fatal(err)
	}
	_, err := client.Set(ctx, key, anyBytes, nil)
	if client.Protocol() == 2 {
		if !errors.Is(err, etcd.ErrInvalidArgument) {
			t.Errorf("a server that has the v2 API keeps text alone, but: %v", err)
		}
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	got, err := client.Get(ctx, key, nil)
	if err != nil || got.Node.Value != anyBytes {
		t.Errorf("%q, %v", got.Node.Value, err)
	}
}
