package etcd_test

import (
	"errors"
	"testing"

	"example.org/etcd/etcd"
)

func TestACodeOfEtcdIsAnError(t *testing.T) {
	client, key := testClient(t), testKey(t)
	_, err := client.Get(testContext(t), key, nil)
	if !errors.Is(err, etcd.KeyNotFound) || !errors.Is(err, etcd.ErrAPI) {
		t.Errorf("no missing key: %v", err)
	}
	if errors.Is(err, etcd.CompareFailed) || errors.Is(err, etcd.ErrCluster) || errors.Is(err, etcd.Code(0)) {
		t.Errorf("other errors as well: %v", err)
	}
	var failure *etcd.Error
	if !errors.As(err, &failure) {
		t.Fatalf("no *etcd.Error: %v", err)
	}
	if failure.Code != etcd.KeyNotFound || failure.APIMessage != "Key not found" || failure.HTTPStatus != 404 ||
		failure.Cause == "" || failure.Index == 0 || failure.Endpoint == "" || failure.Message != err.Error() {
		t.Errorf("%+v", failure)
	}
}

func TestAClusterErrorTellsEveryEndpoint(t *testing.T) {
	client := clientOf(t, "http://127.0.0.1:1", "http://127.0.0.1:2")
	_, err := client.Create(testContext(t), "/a", "1")
	var failure *etcd.Error
	if !errors.Is(err, etcd.ErrCluster) || !errors.As(err, &failure) {
		t.Fatalf("no cluster error: %v", err)
	}
	if failure.Outcome != etcd.NotApplied || len(failure.Endpoints) != 2 {
		t.Fatalf("%+v", failure)
	}
	for _, endpoint := range failure.Endpoints {
		if !errors.Is(endpoint, etcd.ErrConnect) || endpoint.Endpoint == "" || endpoint.Message == "" {
			t.Errorf("%+v", endpoint)
		}
	}
}

func TestAnInvalidArgumentIsNamed(t *testing.T) {
	client := testClient(t)
	ctx := testContext(t)
	_, nul := client.Get(ctx, "/a\x00b", nil)
	_, climbing := client.Get(ctx, "/../members", nil)
	_, ttl := client.Set(ctx, "/a", "", &etcd.SetOptions{TTL: -1})
	_, bytes := client.Set(ctx, "/a", "\xC3\x28", nil)
	_, endpoint := etcd.New(etcd.Config{Endpoints: []string{"localhost"}})
	for what, err := range map[string]error{"key": nul, "key ..": climbing, "TTL": ttl, "value": bytes, "endpoint": endpoint} {
		if !errors.Is(err, etcd.ErrInvalidArgument) {
			t.Errorf("%s: %v", what, err)
		} else if err.Error() == "" {
			t.Errorf("%s: no message", what)
		}
	}
}
