package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"slices"
)

// Op is an operation in a transaction.
type Op struct {
	add func(*C.etcd_kv_txn, *arguments)
}

// OpGet is KV.Get in a transaction.
func OpGet(key string, options ...OpOption) Op {
	options = clone(options)
	return Op{func(txn *C.etcd_kv_txn, a *arguments) {
		C.etcd_kv_txn_get(txn, a.copy(key), size(key), a.getOptions(options))
	}}
}

// OpPut is KV.Put in a transaction.
func OpPut(key, value string, options ...OpOption) Op {
	options = clone(options)
	return Op{func(txn *C.etcd_kv_txn, a *arguments) {
		C.etcd_kv_txn_put(txn, borrow(key), size(key), borrow(value), size(value), a.putOptions(options))
	}}
}

// OpDelete is KV.Delete in a transaction.
func OpDelete(key string, options ...OpOption) Op {
	options = clone(options)
	return Op{func(txn *C.etcd_kv_txn, a *arguments) {
		C.etcd_kv_txn_delete(txn, a.copy(key), size(key), a.deleteOptions(options))
	}}
}

// OpTxn is a nested transaction. Its comparisons see the store as it was before the outermost one.
func OpTxn(comparisons []Cmp, then, otherwise []Op) Op {
	nested := new(Txn).If(comparisons...).Then(then...).Else(otherwise...)
	return Op{func(txn *C.etcd_kv_txn, a *arguments) {
		c := nested.c(a)
		defer C.etcd_kv_txn_free(c)
		C.etcd_kv_txn_txn(txn, c)
	}}
}

// Operations are built at the commit, by when the caller may have reused the slice.
func clone(options []OpOption) []OpOption { return slices.Clone(options) }

// Txn is an atomic transaction. One goroutine builds it; it can then be committed any number of times.
type Txn struct {
	client          *Client
	ctx             context.Context
	comparisons     []Cmp
	then, otherwise []Op
	fenced          bool // also with a nil lock, which must not pass for no fence
	lock            *Lock
}

// Txn begins a transaction, whose Commit ends with ctx.
func (kv KV) Txn(ctx context.Context) *Txn { return &Txn{client: kv.client, ctx: ctx} }

// If adds comparisons.
func (t *Txn) If(comparisons ...Cmp) *Txn {
	t.comparisons = append(t.comparisons, comparisons...)
	return t
}

// Then adds operations that run if all comparisons hold.
func (t *Txn) Then(operations ...Op) *Txn {
	t.then = append(t.then, operations...)
	return t
}

// Else adds operations that run if a comparison does not hold.
func (t *Txn) Else(operations ...Op) *Txn {
	t.otherwise = append(t.otherwise, operations...)
	return t
}

// Fence makes Commit run neither branch and fail with ErrLeaseLost unless the lock is still held in the store.
func (t *Txn) Fence(lock *Lock) *Txn {
	t.fenced, t.lock = true, lock
	return t
}

// Commit runs the transaction. A comparison that does not hold is no error: see KVResponse.Succeeded.
func (t *Txn) Commit() (*KVResponse, error) {
	var a arguments
	defer a.free()
	txn := t.c(&a)
	defer C.etcd_kv_txn_free(txn)
	return t.client.request(t.ctx, &a, func(context cContext, response cResponse, cErr cError) C.etcd_status {
		return C.etcd_kv_commit(t.client.c, context, txn, response, cErr)
	}, func(context cContext) cFuture {
		return C.etcd_kv_commit_async(t.client.c, context, txn)
	})
}

// The C transaction remembers a builder call that failed, and the commit reports it.
func (t *Txn) c(a *arguments) *C.etcd_kv_txn {
	txn := C.etcd_kv_txn_new()
	if t.fenced {
		C.etcd_kv_txn_set_lock(txn, a.lock(t.lock))
	}
	for _, comparison := range t.comparisons {
		comparison.add(txn, a)
	}
	addOperations(txn, a, t.then)
	C.etcd_kv_txn_else(txn)
	addOperations(txn, a, t.otherwise)
	return txn
}

func addOperations(txn *C.etcd_kv_txn, a *arguments, operations []Op) {
	for _, operation := range operations {
		if operation.add == nil {
			a.refuse("Op: is empty; use OpGet, OpPut, OpDelete or OpTxn")
			return
		}
		operation.add(txn, a)
	}
}
