package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"time"
)

// Get reads a key or lists a directory of the keys API. For the keys that etcdctl and clientv3 use, see KV.
func (c *Client) Get(ctx context.Context, key string, options *GetOptions) (*Response, error) {
	var a arguments
	defer a.free()
	cOptions, err := options.c()
	defer C.etcd_get_options_free(cOptions)
	cKey := a.text("key", key)
	return c.keys(ctx, &a, err, func(context cContext, response **C.etcd_response, cErr cError) C.etcd_status {
		return C.etcd_keys_get(c.c, context, cKey, cOptions, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_keys_get_async(c.c, context, cKey, cOptions)
	})
}

// Set sets a key to a value, or makes a directory, under the conditions of the options. It belongs to the keys API: see Keys.
func (c *Client) Set(ctx context.Context, key, value string, options *SetOptions) (*Response, error) {
	var a arguments
	defer a.free()
	cOptions, err := options.c(&a)
	defer C.etcd_set_options_free(cOptions)
	cKey := a.text("key", key)
	return c.keys(ctx, &a, err, func(context cContext, response **C.etcd_response, cErr cError) C.etcd_status {
		return C.etcd_keys_set(c.c, context, cKey, borrow(value), size(value), cOptions, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_keys_set_async(c.c, context, cKey, borrow(value), size(value), cOptions)
	})
}

// Create sets a key that must not exist.
func (c *Client) Create(ctx context.Context, key, value string) (*Response, error) {
	var a arguments
	defer a.free()
	cKey := a.text("key", key)
	return c.keys(ctx, &a, nil, func(context cContext, response **C.etcd_response, cErr cError) C.etcd_status {
		return C.etcd_keys_create(c.c, context, cKey, borrow(value), size(value), response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_keys_create_async(c.c, context, cKey, borrow(value), size(value))
	})
}

// Update sets a key that has to exist.
func (c *Client) Update(ctx context.Context, key, value string) (*Response, error) {
	var a arguments
	defer a.free()
	cKey := a.text("key", key)
	return c.keys(ctx, &a, nil, func(context cContext, response **C.etcd_response, cErr cError) C.etcd_status {
		return C.etcd_keys_update(c.c, context, cKey, borrow(value), size(value), response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_keys_update_async(c.c, context, cKey, borrow(value), size(value))
	})
}

// CreateInOrder creates a key below a directory, whose name is greater than that of every one before.
func (c *Client) CreateInOrder(ctx context.Context, dir, value string, options *CreateInOrderOptions) (*Response, error) {
	var a arguments
	defer a.free()
	cOptions, err := options.c()
	defer C.etcd_create_in_order_options_free(cOptions)
	cDir := a.text("dir", dir)
	return c.keys(ctx, &a, err, func(context cContext, response **C.etcd_response, cErr cError) C.etcd_status {
		return C.etcd_keys_create_in_order(c.c, context, cDir, borrow(value), size(value), cOptions, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_keys_create_in_order_async(c.c, context, cDir, borrow(value), size(value), cOptions)
	})
}

// Delete deletes a key or a directory, under the conditions of the options.
func (c *Client) Delete(ctx context.Context, key string, options *DeleteOptions) (*Response, error) {
	var a arguments
	defer a.free()
	cOptions, err := options.c(&a)
	defer C.etcd_delete_options_free(cOptions)
	cKey := a.text("key", key)
	return c.keys(ctx, &a, err, func(context cContext, response **C.etcd_response, cErr cError) C.etcd_status {
		return C.etcd_keys_delete(c.c, context, cKey, cOptions, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_keys_delete_async(c.c, context, cKey, cOptions)
	})
}

// KeepKeyAlive refreshes the TTL of an existing key until ctx ends, and returns why it stopped: KeyNotFound, CompareFailed if
// prevValue is not empty and the key has another value, or ErrLeaseLost if the key may expire.
func (c *Client) KeepKeyAlive(ctx context.Context, key, prevValue string, ttl time.Duration) error {
	var a arguments
	defer a.free()
	cKey := a.text("key", key)
	return c.run(c.waiting(ctx), &a, func(context cContext) cFuture {
		return C.etcd_keys_keep_alive_async(c.c, context, cKey, a.copy(prevValue), size(prevValue), milliseconds(ttl))
	})
}

// A call that brings a response. What was wrong with its arguments ends it before it begins.
func (c *Client) keys(ctx context.Context, a *arguments, err error, block func(cContext, **C.etcd_response, cError) C.etcd_status,
	begin func(cContext) cFuture) (*Response, error) {
	if err != nil {
		return nil, err
	}
	var response *C.etcd_response
	err = c.blockIfAlone(ctx, a, func(context cContext, cErr cError) C.etcd_status {
		return block(context, &response, cErr)
	}, begin, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_response(future, &response, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_response_free(response)
	return copyResponse(response), nil
}
