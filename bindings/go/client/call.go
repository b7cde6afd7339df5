package client

import (
	"context"

	"example.org/etcd/etcd"
)

// Makes a call of the library, and translates its error.
func run(ctx context.Context, client Client, send func(*etcd.Client) error) error {
	c := client.cluster()
	native, err := c.ready(ctx)
	if err != nil {
		return err
	}
	return c.translate(ctx, send(native))
}

// Like run, for a call with a result.
func fetch[T any](ctx context.Context, client Client, send func(*etcd.Client, context.Context) (T, error)) (result T, err error) {
	err = run(ctx, client, func(native *etcd.Client) (err error) {
		result, err = send(native, ctx)
		return err
	})
	return result, err
}
