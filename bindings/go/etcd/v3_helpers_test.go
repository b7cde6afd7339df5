package etcd_test

import (
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func v3Config(t *testing.T) etcd.Config {
	return etcd.Config{
		Endpoints:    strings.Split(os.Getenv("ETCD_ENDPOINTS"), ","),
		Namespace:    testKey(t),
		Protocol:     3,
		CloseTimeout: 30 * time.Second,
	}
}

func clientWith(t *testing.T, config etcd.Config) *etcd.Client {
	client := try(etcd.New(config)).ok(t)
	t.Cleanup(func() { client.Close() })
	return client
}

func v3Client(t *testing.T) *etcd.Client { return clientWith(t, v3Config(t)) }

type attempt[T any] struct {
	value T
	err   error
}

func try[T any](value T, err error) attempt[T] { return attempt[T]{value, err} }

func (a attempt[T]) ok(t *testing.T) T {
	t.Helper()
	wantError(t, a.err, nil)
	return a.value
}

func (a attempt[T]) fails(t *testing.T, target error) (failure *etcd.Error) {
	t.Helper()
	wantError(t, a.err, target)
	errors.As(a.err, &failure)
	return failure
}

func wantError(t *testing.T, err, target error) {
	t.Helper()
	if !errors.Is(err, target) {
		t.Fatalf("got the error %v, want %v", err, target)
	}
}

func wantEqual[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got %+v, want %+v", got, want)
	}
}

func receive[T any](t *testing.T, channel <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-channel:
	case <-testContext(t).Done():
		t.Fatal("nothing arrived on the channel")
	}
	return value
}

func inBackground(call func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	return result
}

// Puts each key with itself as the value, and returns the last revision.
func putKeys(t *testing.T, client *etcd.Client, keys ...string) (revision int64) {
	for _, key := range keys {
		revision = try(client.KV().Put(testContext(t), key, key)).ok(t).Revision
	}
	return revision
}

func countKeys(t *testing.T, client *etcd.Client) int64 {
	return try(client.KV().Get(testContext(t), "", etcd.WithPrefix(), etcd.WithCountOnly())).ok(t).Count
}
