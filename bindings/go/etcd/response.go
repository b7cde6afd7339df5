package etcd

import "time"

// Response is the answer to a call about keys, or an event of a watch.
type Response struct {
	Action    string // get, set, create, update, delete, compareAndSwap, compareAndDelete, expire, resync
	Index     uint64 // of etcd's store when it answered
	ClusterID string
	Node      *Node // nil: absent, as with NoValueOnSuccess
	PrevNode  *Node // nil: there was none

	// MoreFollow tells of an event that another one with the same ModifiedIndex follows, as after a transaction of etcd v3. Remember
	// an index to go on after (WatchOptions.AfterIndex) where it is false.
	MoreFollow bool

	// WasResent says that a Set with Config.ResendSets was sent twice, so that the other copy may still be applied.
	WasResent bool
}

// Node is a key or a directory.
type Node struct {
	Key           string
	Value         string // may hold any text, NUL too; empty for a directory and after a delete
	Dir           bool
	CreatedIndex  uint64
	ModifiedIndex uint64        // what SetOptions.PrevIndex compares with
	TTL           time.Duration // what is left; 0: none
	Expiration    time.Time     // by the server's clock; zero: never
	Nodes         []*Node       // the children of a directory

	ttlIsGuessed bool
}

// TTLIsGuessed tells whether TTL and Expiration are a guess. That happens only over v3: in an event, the response to a write or
// a local get, or if the key's lease has just gone. The node then has the whole TTL of its write, or none if the client has never
// heard that. Do not write such a TTL back, or plan a renewal by it, but read the key again.
//
// A copy of the node keeps the mark. It is lost if you encode the node.
func (n *Node) TTLIsGuessed() bool { return n != nil && n.ttlIsGuessed }
