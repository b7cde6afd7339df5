package client

import (
	"context"
	"strings"

	"example.org/etcd/etcd"
)

// KeysAPI has the calls about keys and directories. Nil options mean the same as zero ones.
type KeysAPI interface {
	// Get reads a key or lists a directory.
	Get(ctx context.Context, key string, opts *GetOptions) (*Response, error)

	// Set writes a key or makes a directory, under the conditions of the options.
	Set(ctx context.Context, key, value string, opts *SetOptions) (*Response, error)

	// Delete deletes a key or a directory, under the conditions of the options.
	Delete(ctx context.Context, key string, opts *DeleteOptions) (*Response, error)

	// Create writes a key that must not exist.
	Create(ctx context.Context, key, value string) (*Response, error)

	// CreateInOrder adds a key to a directory, with a name that is greater than every one before.
	CreateInOrder(ctx context.Context, dir, value string, opts *CreateInOrderOptions) (*Response, error)

	// Update writes a key that has to exist.
	Update(ctx context.Context, key, value string) (*Response, error)

	// Watcher prepares a watch, which begins with its first Next.
	Watcher(key string, opts *WatcherOptions) Watcher
}

// NewKeysAPI returns the client's calls about keys.
func NewKeysAPI(c Client) KeysAPI { return &keysAPI{client: c, urlPath: usualPrefix} }

// NewKeysAPIWithPrefix is NewKeysAPI with the URL path p in place of /v2/keys. A path outside /v2/keys needs a server with v2.
func NewKeysAPIWithPrefix(c Client, p string) KeysAPI {
	urlPath, directory := splitPrefix(p)
	return &keysAPI{c, urlPath, directory}
}

type keysAPI struct {
	client             Client
	urlPath, directory string
}

func (k *keysAPI) fullKey(key string) string { return k.directory + "/" + strings.TrimPrefix(key, "/") }

func (k *keysAPI) call(ctx context.Context, send func(*etcd.Client) (*etcd.Response, error)) (*Response, error) {
	c := k.client.cluster()
	native, err := c.nativeFor(ctx, k.urlPath)
	if err != nil {
		return nil, err
	}
	response, err := send(native)
	if err != nil {
		return nil, c.translate(ctx, err)
	}
	return responseFrom(response), nil
}

func (k *keysAPI) Get(ctx context.Context, key string, opts *GetOptions) (*Response, error) {
	o := orZero(opts)
	return k.call(ctx, func(native *etcd.Client) (*etcd.Response, error) {
		return native.Get(ctx, k.fullKey(key), &etcd.GetOptions{Recursive: o.Recursive, Sort: o.Sort, Quorum: o.Quorum})
	})
}

func (k *keysAPI) Set(ctx context.Context, key, value string, opts *SetOptions) (*Response, error) {
	options, err := orZero(opts).native()
	if err != nil {
		return nil, err
	}
	if options.Dir {
		value = ""
	}
	response, err := k.call(ctx, func(native *etcd.Client) (*etcd.Response, error) {
		return native.Set(ctx, k.fullKey(key), value, options)
	})
	if options.PrevExist == etcd.PrevDoesNot {
		return withoutClusterError(response, err)
	}
	return response, err
}

func (k *keysAPI) Delete(ctx context.Context, key string, opts *DeleteOptions) (*Response, error) {
	o := orZero(opts)
	options := &etcd.DeleteOptions{PrevValue: unlessZero(o.PrevValue), PrevIndex: unlessZero(o.PrevIndex), Recursive: o.Recursive, Dir: o.Dir}
	return withoutClusterError(k.call(ctx, func(native *etcd.Client) (*etcd.Response, error) {
		return native.Delete(ctx, k.fullKey(key), options)
	}))
}

func (k *keysAPI) Create(ctx context.Context, key, value string) (*Response, error) {
	return k.Set(ctx, key, value, &SetOptions{PrevExist: PrevNoExist})
}

func (k *keysAPI) CreateInOrder(ctx context.Context, dir, value string, opts *CreateInOrderOptions) (*Response, error) {
	return k.call(ctx, func(native *etcd.Client) (*etcd.Response, error) {
		return native.CreateInOrder(ctx, k.fullKey(dir), value, &etcd.CreateInOrderOptions{TTL: wholeSeconds(orZero(opts).TTL)})
	})
}

func (k *keysAPI) Update(ctx context.Context, key, value string) (*Response, error) {
	return k.Set(ctx, key, value, &SetOptions{PrevExist: PrevExist})
}

func (k *keysAPI) Watcher(key string, opts *WatcherOptions) Watcher {
	return newWatcher(k, k.fullKey(key), orZero(opts))
}
