package client

import (
	"fmt"
	"time"

	"example.org/etcd/etcd"
)

// Response is the answer to a call about keys, or an event of a watcher.
type Response struct {
	Action    string `json:"action"` // get, set, create, update, delete, compareAndSwap, compareAndDelete or expire
	Node      *Node  `json:"node"`
	PrevNode  *Node  `json:"prevNode"` // nil: there was none
	Index     uint64 `json:"-"`        // of etcd's store when it answered, or just before an event that a first Next has waited for
	ClusterID string `json:"-"`
}

// Node is a key or a directory.
type Node struct {
	Key           string     `json:"key"`
	Dir           bool       `json:"dir,omitempty"`
	Value         string     `json:"value"`
	Nodes         Nodes      `json:"nodes"` // the children of a directory
	CreatedIndex  uint64     `json:"createdIndex"`
	ModifiedIndex uint64     `json:"modifiedIndex"`
	Expiration    *time.Time `json:"expiration,omitempty"` // nil: never
	TTL           int64      `json:"ttl,omitempty"`        // the seconds that are left
}

// String leaves out the value and the children.
func (n *Node) String() string {
	return fmt.Sprint("{Key: ", n.Key, ", CreatedIndex: ", n.CreatedIndex, ", ModifiedIndex: ", n.ModifiedIndex, ", TTL: ", n.TTL, "}")
}

// TTLDuration is TTL in the unit of SetOptions.
func (n *Node) TTLDuration() time.Duration { return time.Second * time.Duration(n.TTL) }

// Nodes can be ordered by key with sort.Sort.
type Nodes []*Node

func (nodes Nodes) Len() int           { return len(nodes) }
func (nodes Nodes) Less(i, j int) bool { return nodes[i].Key < nodes[j].Key }
func (nodes Nodes) Swap(i, j int)      { nodes[i], nodes[j] = nodes[j], nodes[i] }

func responseFrom(r *etcd.Response) *Response {
	return &Response{Action: r.Action, Node: nodeFrom(r.Node), PrevNode: nodeFrom(r.PrevNode), Index: r.Index, ClusterID: r.ClusterID}
}

func nodeFrom(n *etcd.Node) *Node {
	if n == nil {
		return nil
	}
	node := &Node{
		Key: n.Key, Dir: n.Dir, Value: n.Value, CreatedIndex: n.CreatedIndex, ModifiedIndex: n.ModifiedIndex, TTL: int64(n.TTL / time.Second),
	}
	if !n.Expiration.IsZero() {
		expiration := n.Expiration.UTC()
		node.Expiration = &expiration
	}
	if len(n.Nodes) > 0 {
		node.Nodes = make(Nodes, len(n.Nodes))
	}
	for i, child := range n.Nodes {
		node.Nodes[i] = nodeFrom(child)
	}
	return node
}
