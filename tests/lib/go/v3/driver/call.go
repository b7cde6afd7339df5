package main

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// call runs one operation, with the leases and the transaction that its options stand for.
type call struct {
	ctx    context.Context
	kv     clientv3.KV
	leases clientv3.Lease
	unused map[*put]clientv3.LeaseID // granted for a put with a TTL that has not run
}

func (c *call) run(o operation) any {
	if o.Compact != nil {
		return c.compact(o.Compact.Revision, o.Compact.Physical)
	}
	defer func() {
		for _, lease := range c.unused {
			must(c.leases.Revoke(c.ctx, lease))
		}
	}()
	op, expected := c.op(o), o.prevRevision()
	if expected != nil {
		key := string(op.KeyBytes())
		guard := clientv3.Compare(clientv3.ModRevision(key), "=", *expected)
		op = clientv3.OpTxn([]clientv3.Cmp{guard}, []clientv3.Op{op}, []clientv3.Op{clientv3.OpGet(key)})
	}
	result, err := c.kv.Do(c.ctx, op)
	if err != nil {
		return failureOf(err)
	}
	answer := responseOf(result)
	if expected != nil {
		if !answer.Succeeded {
			return conditionOf(answer)
		}
		answer = answer.Parts[0]
	}
	c.keepLeases(o, answer)
	return object{"Response": answer}
}

func (c *call) compact(revision int64, physical bool) any {
	var all []clientv3.CompactOption
	if physical {
		all = append(all, clientv3.WithCompactPhysical())
	}
	if _, err := c.kv.Compact(c.ctx, revision, all...); err != nil {
		return failureOf(err)
	}
	return "Done"
}

func (c *call) op(o operation) clientv3.Op {
	switch {
	case o.Get != nil:
		return o.Get.op()
	case o.Delete != nil:
		return o.Delete.op()
	case o.Put != nil:
		if o.Put.TTLMs > 0 {
			o.Put.Lease = must(c.leases.Grant(c.ctx, (o.Put.TTLMs+999)/1000)).ID
			c.unused[o.Put] = o.Put.Lease
		}
		return o.Put.op()
	}
	comparisons := convert(o.Txn.Comparisons, func(o operation) clientv3.Cmp { return o.Compare.cmp() })
	return clientv3.OpTxn(comparisons, convert(o.Txn.Then, c.op), convert(o.Txn.Otherwise, c.op))
}

// keepLeases keeps the leases of the puts that ran.
func (c *call) keepLeases(o operation, answer response) {
	delete(c.unused, o.Put)
	for i, part := range answer.Parts {
		if answer.Succeeded {
			c.keepLeases(o.Txn.Then[i], part)
		} else {
			c.keepLeases(o.Txn.Otherwise[i], part)
		}
	}
}

func convert[From, To any](items []From, one func(From) To) []To {
	converted := make([]To, len(items))
	for i, item := range items {
		converted[i] = one(item)
	}
	return converted
}
