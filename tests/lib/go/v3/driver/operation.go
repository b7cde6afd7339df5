package main

import (
	"bytes"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// operation has one of its fields set, as in tests/differential/against_go/kv/operation.rs.
type operation struct {
	Get     *get
	Put     *put
	Delete  *deletion
	Txn     *struct{ Comparisons, Then, Otherwise []operation }
	Compare *comparison
	Compact *struct {
		Revision int64
		Physical bool
	}
}

type keyRange struct {
	Key, End        []byte
	Prefix, FromKey bool
}

type get struct {
	Range                                         keyRange
	AfterKey                                      []byte
	Limit, Revision                               int64
	Sort                                          *int
	Descending, Serializable, KeysOnly, CountOnly bool
	ModRevisions, CreateRevisions                 [2]int64
}

type put struct {
	Key, Value                       []byte
	Lease                            clientv3.LeaseID
	TTLMs                            int64
	PrevKV, IgnoreValue, IgnoreLease bool
	PrevRevision                     *int64
}

type deletion struct {
	Range        keyRange
	PrevKV       bool
	PrevRevision *int64
}

type comparison struct {
	Range           keyRange
	Field, Relation int
	Number          int64
	Value           []byte
}

// These are indexed by etcd_kv_field and etcd_compare.
var (
	sortTargets = []clientv3.SortTarget{
		clientv3.SortByKey, clientv3.SortByVersion, clientv3.SortByCreateRevision, clientv3.SortByModRevision, clientv3.SortByValue,
	}
	compareTargets = []func(string) clientv3.Cmp{
		nil, clientv3.Version, clientv3.CreateRevision, clientv3.ModRevision, clientv3.Value, clientv3.LeaseValue,
	}
	relations = []string{"=", ">", "<", "!="}
)

const valueField = 4

type options []clientv3.OpOption

func (o options) with(isSet bool, option clientv3.OpOption) options {
	if isSet {
		return append(o, option)
	}
	return o
}

func (r keyRange) options() options {
	return options{}.
		with(r.Prefix, clientv3.WithPrefix()).
		with(r.FromKey, clientv3.WithFromKey()).
		with(r.End != nil, clientv3.WithRange(string(r.End)))
}

func (g *get) op() clientv3.Op {
	all := append(g.Range.options(), clientv3.WithLimit(g.Limit), clientv3.WithRev(g.Revision),
		clientv3.WithMinModRev(g.ModRevisions[0]), clientv3.WithMaxModRev(g.ModRevisions[1]),
		clientv3.WithMinCreateRev(g.CreateRevisions[0]), clientv3.WithMaxCreateRev(g.CreateRevisions[1])).
		with(g.Serializable, clientv3.WithSerializable()).
		with(g.KeysOnly, clientv3.WithKeysOnly()).
		with(g.CountOnly, clientv3.WithCountOnly())
	if g.Sort != nil {
		order := clientv3.SortAscend
		if g.Descending {
			order = clientv3.SortDescend
		}
		all = append(all, clientv3.WithSort(sortTargets[*g.Sort], order))
	}
	op := clientv3.OpGet(string(g.Range.Key), all...)
	if next := append(g.AfterKey, 0); g.AfterKey != nil && bytes.Compare(next, op.KeyBytes()) > 0 {
		op.WithKeyBytes(next)
	}
	return op
}

func (p *put) op() clientv3.Op {
	all := options{clientv3.WithLease(p.Lease)}.
		with(p.PrevKV, clientv3.WithPrevKV()).
		with(p.IgnoreValue, clientv3.WithIgnoreValue()).
		with(p.IgnoreLease, clientv3.WithIgnoreLease())
	return clientv3.OpPut(string(p.Key), string(p.Value), all...)
}

func (d *deletion) op() clientv3.Op {
	return clientv3.OpDelete(string(d.Range.Key), d.Range.options().with(d.PrevKV, clientv3.WithPrevKV())...)
}

func (c *comparison) cmp() clientv3.Cmp {
	var operand any = c.Number
	if c.Field == valueField {
		operand = string(c.Value)
	}
	cmp := clientv3.Compare(compareTargets[c.Field](string(c.Range.Key)), relations[c.Relation], operand)
	switch {
	case c.Range.Prefix:
		return cmp.WithPrefix()
	case c.Range.FromKey:
		return cmp.WithRange("\x00")
	case c.Range.End != nil:
		return cmp.WithRange(string(c.Range.End))
	}
	return cmp
}

func (o operation) prevRevision() *int64 {
	switch {
	case o.Put != nil:
		return o.Put.PrevRevision
	case o.Delete != nil:
		return o.Delete.PrevRevision
	}
	return nil
}
