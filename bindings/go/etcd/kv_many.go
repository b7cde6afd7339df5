package etcd

// #include <etcd_client.h>
// #include <stdlib.h>
import "C"

import (
	"context"
	"slices"
	"unsafe"
)

// GetMany reads any number of keys at one revision. Kvs[i] belongs to keys[i], and is nil if that key is missing. Count is the
// number of keys found. Its options are WithRev, WithSerializable and WithKeysOnly.
//
// A deadline of ctx limits the whole call. Without one, each request has Config.RequestTimeout, or 5 s if that is not set.
func (kv KV) GetMany(ctx context.Context, keys []string, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	cOptions := a.getOptions(options)
	cKeys, keyLens := a.array(keys)
	if a.err != nil {
		return nil, a.err
	}
	var response *C.etcd_kv_response
	err := kv.client.do(kv.client.waiting(ctx), func(context cContext) cFuture {
		return C.etcd_kv_get_many_async(kv.client.c, context, cKeys, keyLens, C.size_t(len(keys)), cOptions)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_kv_response(future, &response, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_kv_response_free(response)
	return copyPackedResponse(response)
}

// PutMany sets any number of keys, in sorted order. The response has the revision of the last. Its options are WithLease and
// WithFence, which fences each request. Its time is limited like that of GetMany.
//
// It is not atomic, and stops at the first failure. Every error is an *Error with Written, MaybeWritten and NotWritten.
func (kv KV) PutMany(ctx context.Context, values map[string]string, options ...OpOption) (*KVResponse, error) {
	var a arguments
	defer a.free()
	cOptions := a.putOptions(options)
	keys, ordered := sortedPairs(values)
	cKeys, keyLens := a.array(keys)
	cValues, valueLens := a.array(ordered)
	if a.err != nil {
		return nil, progress{}.explain(a.err, keys)
	}
	var response *C.etcd_kv_response
	var reached progress
	err := kv.client.do(kv.client.waiting(ctx), func(context cContext) cFuture {
		future := C.etcd_kv_put_many_async(kv.client.c, context, cKeys, keyLens, cValues, valueLens, C.size_t(len(keys)), cOptions)
		reached.isUnknown = future != nil
		return future
	}, func(future cFuture, cErr cError) C.etcd_status {
		status := C.etcd_future_take_kv_response(future, &response, cErr)
		reached = progress{written: int(C.etcd_error_written_count(*cErr)), maybe: int(C.etcd_error_maybe_written_count(*cErr))}
		return status
	})
	if err != nil {
		return nil, reached.explain(err, keys)
	}
	defer C.etcd_kv_response_free(response)
	return copyKVResponse(response), nil
}

func sortedPairs(pairs map[string]string) (keys, values []string) {
	keys, values = make([]string, 0, len(pairs)), make([]string, len(pairs))
	for key := range pairs {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	for i, key := range keys {
		values[i] = pairs[key]
	}
	return keys, values
}

// How far a PutMany has come.
type progress struct {
	written, maybe int
	isUnknown      bool // the call has begun, and its result was not taken
}

// Returns a copy of the error with its three lists.
func (p progress) explain(err error, keys []string) error {
	original, ok := err.(*Error)
	if !ok {
		return err
	}
	e := *original
	if p.isUnknown {
		e.Outcome = MaybeApplied
	}
	end := p.written + p.maybe
	if end == 0 && e.Outcome != NotApplied { // after a panic, the library knows only the outcome
		end = len(keys)
	}
	// The capacities keep an append to one list from overwriting the next.
	e.Written, e.MaybeWritten, e.NotWritten = keys[:p.written:p.written], keys[p.written:end:end], keys[end:]
	return &e
}

// Copies the texts, their addresses and their lengths into one block of C's memory, because C may get no array of Go's pointers.
func (a *arguments) array(texts []string) (**C.char, *C.size_t) {
	if len(texts) == 0 {
		return nil, nil
	}
	// The texts may share their bytes, so on a 32-bit system their sum may not fit into an int.
	head := 2 * uint64(len(texts)) * C.sizeof_size_t
	total := head
	for _, text := range texts {
		total += uint64(len(text))
	}
	var block unsafe.Pointer
	if total <= uint64(^uint(0)>>1) {
		block = C.calloc(C.size_t(total), 1) // unlike C.malloc, it does not end the program when it fails
	}
	if block == nil {
		if a.err == nil {
			a.err = statusError(ErrNoMemory)
		}
		return nil, nil
	}
	a.copies = append(a.copies, block)
	words, bytes := unsafe.Slice((*C.size_t)(block), 2*len(texts)), unsafe.Slice((*byte)(block), total)
	addresses, lengths, at := words[:len(texts)], words[len(texts):], int(head)
	for i, text := range texts {
		addresses[i], lengths[i] = C.size_t(uintptr(block))+C.size_t(at), size(text)
		at += copy(bytes[at:], text)
	}
	return (**C.char)(block), &lengths[0]
}

// The numbers of one key-value in a packed block.
type packedRow struct{ keyLen, valueLen, version, createRevision, modRevision, lease int64 }

// Like copyKVResponse, with the same few calls of C for any number of keys. A missing key becomes nil.
func copyPackedResponse(c *C.etcd_kv_response) (*KVResponse, error) {
	response := &KVResponse{
		Revision:  int64(C.etcd_kv_response_revision(c)),
		Kvs:       make([]*KeyValue, C.etcd_kv_response_len(c)),
		Count:     int64(C.etcd_kv_response_count(c)),
		Succeeded: bool(C.etcd_kv_response_succeeded(c)),
		ClusterID: uint64(C.etcd_kv_response_cluster_id(c)),
		MemberID:  uint64(C.etcd_kv_response_member_id(c)),
		RaftTerm:  uint64(C.etcd_kv_response_raft_term(c)),
	}
	if len(response.Kvs) == 0 {
		return response, nil
	}
	var length C.size_t
	packed := C.etcd_kv_response_packed(c, &length)
	if packed == nil {
		return nil, statusError(ErrNoMemory)
	}
	var row packedRow
	rowBytes := (*[unsafe.Sizeof(row)]byte)(unsafe.Pointer(&row))[:] // rows are copied, because the block may not be aligned
	rows := unsafe.Slice((*byte)(unsafe.Pointer(packed)), length)
	contents := rows[len(response.Kvs)*len(rowBytes):]
	for i := range response.Kvs {
		rows = rows[copy(rowBytes, rows):]
		if row.keyLen == 0 {
			continue
		}
		// Each has bytes of its own, so that keeping one does not keep the whole response.
		both := make([]byte, row.keyLen+row.valueLen)
		contents = contents[copy(both, contents):]
		response.Kvs[i] = &KeyValue{
			Key: both[:row.keyLen:row.keyLen], Value: both[row.keyLen:], Version: row.version,
			CreateRevision: row.createRevision, ModRevision: row.modRevision, Lease: LeaseID(row.lease),
		}
	}
	return response, nil
}
