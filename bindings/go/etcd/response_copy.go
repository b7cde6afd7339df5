package etcd

// Copies of the responses of the keys API. A call of C costs more than an accessor, so each call here reads many fields.

// #include <etcd_client.h>
//
// enum { CHILDREN_AT_ONCE = 16 };
//
// typedef struct {
//     const etcd_node *node;
//     const char *key, *value;
//     size_t key_len, value_len, child_count;
//     uint64_t created_index, modified_index;
//     int64_t ttl, seconds;
//     int32_t nanoseconds;
//     bool is_dir, ttl_is_guessed, has_expiration;
// } node_fields;
//
// typedef struct {
//     const char *action, *cluster_id;
//     uint64_t index;
//     bool more_follow, was_resent;
//     node_fields node, prev_node;
// } keys_response_fields;
//
// typedef struct { node_fields nodes[CHILDREN_AT_ONCE]; } node_group;
//
// static node_fields read_node(const etcd_node *node)
// {
//     node_fields fields = {0};
//     if (node == NULL) return fields;
//     fields.node = node;
//     fields.key = etcd_node_key(node, &fields.key_len);
//     fields.value = etcd_node_value(node, &fields.value_len);
//     fields.child_count = etcd_node_child_count(node);
//     fields.created_index = etcd_node_created_index(node);
//     fields.modified_index = etcd_node_modified_index(node);
//     fields.ttl = etcd_node_ttl(node);
//     fields.is_dir = etcd_node_is_dir(node);
//     fields.ttl_is_guessed = etcd_node_ttl_is_guessed(node);
//     fields.has_expiration = etcd_node_expiration(node, &fields.seconds, &fields.nanoseconds);
//     return fields;
// }
//
// static keys_response_fields read_keys_response(const etcd_response *r)
// {
//     return (keys_response_fields){etcd_response_action_name(r), etcd_response_cluster_id(r), etcd_response_index(r),
//                                   etcd_response_more_follow(r), etcd_response_was_resent(r),
//                                   read_node(etcd_response_node(r)), read_node(etcd_response_prev_node(r))};
// }
//
// static node_group read_children(const etcd_node *directory, size_t start)
// {
//     node_group group;
//     for (size_t i = 0; i < CHILDREN_AT_ONCE; i++)
//         group.nodes[i] = read_node(etcd_node_child(directory, start + i));
//     return group;
// }
import "C"

import "time"

// A copy, after which the response can be freed.
func copyResponse(response *C.etcd_response) *Response {
	fields := C.read_keys_response(response)
	return &Response{
		Action:     C.GoString(fields.action),
		Index:      uint64(fields.index),
		ClusterID:  C.GoString(fields.cluster_id),
		Node:       copyNode(&fields.node),
		PrevNode:   copyNode(&fields.prev_node),
		MoreFollow: bool(fields.more_follow),
		WasResent:  bool(fields.was_resent),
	}
}

func copyNode(fields *C.node_fields) *Node {
	if fields.node == nil {
		return nil
	}
	node := &Node{
		Key:           C.GoStringN(fields.key, C.int(fields.key_len)),
		Value:         C.GoStringN(fields.value, C.int(fields.value_len)), // at most 256 MiB
		Dir:           bool(fields.is_dir),
		CreatedIndex:  uint64(fields.created_index),
		ModifiedIndex: uint64(fields.modified_index),
		TTL:           time.Duration(fields.ttl) * time.Second,
		ttlIsGuessed:  bool(fields.ttl_is_guessed),
	}
	if fields.has_expiration {
		node.Expiration = time.Unix(int64(fields.seconds), int64(fields.nanoseconds))
	}
	if fields.child_count > 0 {
		node.Nodes = copyChildren(fields.node, fields.child_count)
	}
	return node
}

func copyChildren(directory *C.etcd_node, count C.size_t) []*Node {
	children := make([]*Node, count)
	for start := C.size_t(0); start < count; start += C.CHILDREN_AT_ONCE {
		group := C.read_children(directory, start)
		for i := C.size_t(0); i < C.CHILDREN_AT_ONCE && start+i < count; i++ {
			children[start+i] = copyNode(&group.nodes[i])
		}
	}
	return children
}
