//go:build cgo

package etcd

import (
	"context"
	"time"
)

// Keys is the keys API, which has the directories of etcd v2. Over v2, its keys are not those of KV.
type Keys struct{ client *Client }

// Keys returns the keys API. The client has the same calls itself, where they are easily taken for those of KV.
func (c *Client) Keys() Keys { return Keys{c} }

// Get is Client.Get.
func (k Keys) Get(ctx context.Context, key string, options *GetOptions) (*Response, error) {
	return k.client.Get(ctx, key, options)
}

// Set is Client.Set.
func (k Keys) Set(ctx context.Context, key, value string, options *SetOptions) (*Response, error) {
	return k.client.Set(ctx, key, value, options)
}

// Create is Client.Create.
func (k Keys) Create(ctx context.Context, key, value string) (*Response, error) {
	return k.client.Create(ctx, key, value)
}

// Update is Client.Update.
func (k Keys) Update(ctx context.Context, key, value string) (*Response, error) {
	return k.client.Update(ctx, key, value)
}

// CreateInOrder is Client.CreateInOrder.
func (k Keys) CreateInOrder(ctx context.Context, dir, value string, options *CreateInOrderOptions) (*Response, error) {
	return k.client.CreateInOrder(ctx, dir, value, options)
}

// Delete is Client.Delete.
func (k Keys) Delete(ctx context.Context, key string, options *DeleteOptions) (*Response, error) {
	return k.client.Delete(ctx, key, options)
}

// KeepAlive is Client.KeepKeyAlive.
func (k Keys) KeepAlive(ctx context.Context, key, prevValue string, ttl time.Duration) error {
	return k.client.KeepKeyAlive(ctx, key, prevValue, ttl)
}

// Watcher is Client.Watcher.
func (k Keys) Watcher(key string, options *WatcherOptions) (*Watcher, error) {
	return k.client.Watcher(key, options)
}

// Watch is Client.Watch.
func (k Keys) Watch(ctx context.Context, key string, options *WatcherOptions) (<-chan Event, error) {
	return k.client.Watch(ctx, key, options)
}
