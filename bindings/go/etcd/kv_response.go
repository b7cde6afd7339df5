package etcd

// #include <etcd_client.h>
//
// typedef struct { int64_t revision; uint64_t cluster_id, member_id, raft_term; } response_header;
//
// // One call of C in place of four.
// static response_header header_of(const etcd_kv_response *response)
// {
//     return (response_header){etcd_kv_response_revision(response), etcd_kv_response_cluster_id(response),
//                              etcd_kv_response_member_id(response), etcd_kv_response_raft_term(response)};
// }
import "C"

import "unsafe"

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

func copyKVResponse(c *C.etcd_kv_response) *KVResponse {
	header := C.header_of(c)
	response := &KVResponse{
		Revision:  int64(header.revision),
		Kvs:       make([]*KeyValue, C.etcd_kv_response_len(c)),
		Count:     int64(C.etcd_kv_response_count(c)),
		More:      bool(C.etcd_kv_response_more(c)),
		Succeeded: bool(C.etcd_kv_response_succeeded(c)),
		ClusterID: uint64(header.cluster_id),
		MemberID:  uint64(header.member_id),
		RaftTerm:  uint64(header.raft_term),
	}
	var block *packed
	if len(response.Kvs) > 1 {
		var length C.size_t
		data := C.etcd_kv_response_packed(c, &length)
		block = newPacked(data, length, len(response.Kvs)*numbersPerKeyValue)
	}
	for i := range response.Kvs {
		if block != nil {
			response.Kvs[i] = block.keyValue()
		} else {
			response.Kvs[i] = copyKeyValue(C.etcd_kv_response_get(c, C.size_t(i)))
		}
	}
	for i := C.size_t(0); i < C.etcd_kv_response_part_count(c); i++ {
		response.Responses = append(response.Responses, copyKVResponse(C.etcd_kv_response_part(c, i)))
	}
	return response
}

func copyKeyValue(c *C.etcd_kv) *KeyValue {
	if c == nil {
		return nil
	}
	var keyLen, valueLen C.size_t
	key, value := C.etcd_kv_key(c, &keyLen), C.etcd_kv_value(c, &valueLen)
	return &KeyValue{
		Key:            goBytes(key, keyLen),
		Value:          goBytes(value, valueLen),
		Version:        int64(C.etcd_kv_version(c)),
		CreateRevision: int64(C.etcd_kv_create_revision(c)),
		ModRevision:    int64(C.etcd_kv_mod_revision(c)),
		Lease:          LeaseID(C.etcd_kv_lease(c)),
	}
}

const numbersPerKeyValue = 6

// The unread part of a packed block in C's memory. It saves a call of C for each field.
type packed struct {
	numbers []int64
	bytes   []byte
}

// Returns nil if the library had no memory for it.
func newPacked(data *C.char, length C.size_t, numbers int) *packed {
	if data == nil {
		return nil
	}
	start := unsafe.Pointer(data)
	return &packed{unsafe.Slice((*int64)(start), numbers), unsafe.Slice((*byte)(start), length)[numbers*8:]}
}

func (p *packed) number() int64 {
	number := p.numbers[0]
	p.numbers = p.numbers[1:]
	return number
}

// Each has a copy of its own, so that keeping one does not keep the whole response.
func (p *packed) keyValue() *KeyValue {
	keyLen, valueLen := p.number(), p.number()
	both := append([]byte{}, p.bytes[:keyLen+valueLen]...)
	p.bytes = p.bytes[len(both):]
	return &KeyValue{
		Key:            both[:keyLen:keyLen],
		Value:          both[keyLen:],
		Version:        p.number(),
		CreateRevision: p.number(),
		ModRevision:    p.number(),
		Lease:          LeaseID(p.number()),
	}
}
