//go:build cgo

package etcd

// KeyValue is a key of etcd v3 with its value.
type KeyValue struct {
	Key            []byte // without the namespace
	Value          []byte
	Version        int64 // the number of puts since it was created
	CreateRevision int64
	ModRevision    int64   // what WithPrevRev compares with
	Lease          LeaseID // 0: permanent
}

// KVResponse is the result of a get, put, delete or transaction.
type KVResponse struct {
	Revision  int64         // of the store; after a write, the new mod revision
	Kvs       []*KeyValue   // what a get found, or with WithPrevKV what a write replaced
	Count     int64         // the keys in the range of a get whatever its limit, or the deleted keys
	More      bool          // the limit left out keys
	Succeeded bool          // false if a transaction ran its Else
	Responses []*KVResponse // of a transaction: one for each operation that ran

	// Who has sent the response. All are 0 from a mirror.
	ClusterID uint64
	MemberID  uint64 // Member.ID is the same number in hexadecimal
	RaftTerm  uint64 // rises with each election
}
