package etcd

// #include <etcd_client.h>
import "C"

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

// A copy, after which the response can be freed.
func copyResponse(response *C.etcd_response) *Response {
	return &Response{
		Action:    C.GoString(C.etcd_response_action_name(response)),
		Index:     uint64(C.etcd_response_index(response)),
		ClusterID: C.GoString(C.etcd_response_cluster_id(response)),
		Node:      copyNode(C.etcd_response_node(response)),
		PrevNode:  copyNode(C.etcd_response_prev_node(response)),

		MoreFollow: bool(C.etcd_response_more_follow(response)),
		WasResent:  bool(C.etcd_response_was_resent(response)),
	}
}

func copyNode(c *C.etcd_node) *Node {
	if c == nil {
		return nil
	}
	var keyLen, valueLen C.size_t
	key, value := C.etcd_node_key(c, &keyLen), C.etcd_node_value(c, &valueLen)
	node := &Node{
		Key:           C.GoStringN(key, C.int(keyLen)),
		Value:         C.GoStringN(value, C.int(valueLen)), // at most 256 MiB
		Dir:           bool(C.etcd_node_is_dir(c)),
		CreatedIndex:  uint64(C.etcd_node_created_index(c)),
		ModifiedIndex: uint64(C.etcd_node_modified_index(c)),
		TTL:           time.Duration(C.etcd_node_ttl(c)) * time.Second,
		ttlIsGuessed:  bool(C.etcd_node_ttl_is_guessed(c)),
	}
	var seconds C.int64_t
	var nanoseconds C.int32_t
	if C.etcd_node_expiration(c, &seconds, &nanoseconds) {
		node.Expiration = time.Unix(int64(seconds), int64(nanoseconds))
	}
	for i := C.size_t(0); i < C.etcd_node_child_count(c); i++ {
		node.Nodes = append(node.Nodes, copyNode(C.etcd_node_child(c, i)))
	}
	return node
}
