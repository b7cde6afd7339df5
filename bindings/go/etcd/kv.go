package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"iter"
)

// KV is the v3 API. Keys and values may contain any byte.
type KV struct{ client *Client }

// KV returns the v3 API. The client's own Get, Delete and Watch are those of Keys, which has directories.
func (c *Client) KV() KV { return KV{c} }

// Get reads a key or a range. A missing key is no error: Kvs is then empty.
func (kv KV) Get(ctx context.Context, key string, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	cOptions := a.getOptions(options)
	return kv.client.request(ctx, &a, func(context cContext, response cResponse, cErr cError) C.etcd_status {
		return C.etcd_kv_get(kv.client.c, context, borrow(key), size(key), cOptions, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_kv_get_async(kv.client.c, context, borrow(key), size(key), cOptions)
	})
}

// Put sets a key. A write is applied at most once: after a failure, see Error.Outcome.
func (kv KV) Put(ctx context.Context, key, value string, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	cOptions := a.putOptions(options)
	return kv.client.request(ctx, &a, func(context cContext, response cResponse, cErr cError) C.etcd_status {
		return C.etcd_kv_put(kv.client.c, context, borrow(key), size(key), borrow(value), size(value), cOptions, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_kv_put_async(kv.client.c, context, borrow(key), size(key), borrow(value), size(value), cOptions)
	})
}

// Delete deletes a key or a range. A missing key is no error: Count is then 0.
func (kv KV) Delete(ctx context.Context, key string, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	cOptions := a.deleteOptions(options)
	return kv.client.request(ctx, &a, func(context cContext, response cResponse, cErr cError) C.etcd_status {
		return C.etcd_kv_delete(kv.client.c, context, borrow(key), size(key), cOptions, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_kv_delete_async(kv.client.c, context, borrow(key), size(key), cOptions)
	})
}

// Compact discards the history of the whole store before a revision. With physical, it waits until the member has removed it.
func (kv KV) Compact(ctx context.Context, revision int64, physical bool) error {
	return kv.client.run(ctx, &arguments{}, func(context cContext) cFuture {
		return C.etcd_kv_compact_async(kv.client.c, context, C.int64_t(revision), flag(physical))
	})
}

// Scan returns an iterator over the key-values that Get would return. It reads a range of any size page by page,
// at one revision. An error is the last item.
func (kv KV) Scan(ctx context.Context, key string, options ...OpOption) iter.Seq2[*KeyValue, error] {
	return func(yield func(*KeyValue, error) bool) {
		for page, err := range kv.Pages(ctx, key, 0, options...) {
			if err != nil {
				yield(nil, err)
				return
			}
			for _, item := range page.Kvs {
				if !yield(item, nil) {
					return
				}
			}
		}
	}
}

// Pages is like Scan, but yields pages of at most pageLen keys; 0 lets the library choose.
func (kv KV) Pages(ctx context.Context, key string, pageLen int, options ...OpOption) iter.Seq2[*KVResponse, error] {
	return func(yield func(*KVResponse, error) bool) {
		var a arguments
		defer a.free()
		cOptions := a.getOptions(options)
		var scan *C.etcd_kv_scan
		err := kv.client.direct(&a, func(cErr cError) C.etcd_status {
			return C.etcd_kv_scan_new(kv.client.c, a.copy(key), size(key), cOptions, C.int64_t(pageLen), &scan, cErr)
		})
		defer C.etcd_kv_scan_free(scan)
		for err == nil {
			var page *KVResponse
			page, err = kv.client.keyValues(ctx, &a, func(context cContext) cFuture { return C.etcd_kv_scan_next_async(scan, context) })
			if err == nil && (page == nil || !yield(page, nil)) {
				return
			}
		}
		yield(nil, err)
	}
}

type cResponse = **C.etcd_kv_response

// Like keyValues, for a call that has both forms.
func (c *Client) request(ctx context.Context, a *arguments, block func(cContext, cResponse, cError) C.etcd_status,
	begin func(cContext) cFuture) (*KVResponse, error) {
	var response *C.etcd_kv_response
	err := c.blockIfAlone(ctx, a, func(context cContext, cErr cError) C.etcd_status {
		return block(context, &response, cErr)
	}, begin, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_kv_response(future, &response, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_kv_response_free(response)
	return copyKVResponse(response), nil
}

// A call that brings key-values. Both results are nil at the end of a scan.
func (c *Client) keyValues(ctx context.Context, a *arguments, begin func(cContext) cFuture) (*KVResponse, error) {
	if a.err != nil {
		return nil, a.err
	}
	var response *C.etcd_kv_response
	err := c.do(ctx, begin, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_kv_response(future, &response, cErr)
	})
	if response == nil {
		return nil, err
	}
	defer C.etcd_kv_response_free(response)
	return copyKVResponse(response), nil
}
