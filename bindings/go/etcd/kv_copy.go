package etcd

// Copies of the library's key-values. A call of C costs more than an accessor, so each call here reads many fields.

// #include <etcd_client.h>
//
// enum { GROUP_LEN = 16 };
//
// typedef struct {
//     const char *key, *value;
//     size_t key_len, value_len;
//     int64_t version, create_revision, mod_revision, lease;
// } kv_fields;
//
// typedef struct {
//     int64_t revision, count;
//     uint64_t cluster_id, member_id, raft_term;
//     size_t len, part_count;
//     bool more, succeeded;
//     kv_fields first;
// } response_fields;
//
// typedef struct { int64_t revision; size_t len; bool is_state; } events_fields;
// typedef struct { kv_fields kvs[GROUP_LEN]; etcd_event_type types[GROUP_LEN]; } kv_group;
//
// static kv_fields read_kv(const etcd_kv *kv)
// {
//     kv_fields fields = {NULL, NULL, 0, 0, etcd_kv_version(kv), etcd_kv_create_revision(kv), etcd_kv_mod_revision(kv),
//                         etcd_kv_lease(kv)};
//     fields.key = etcd_kv_key(kv, &fields.key_len);
//     fields.value = etcd_kv_value(kv, &fields.value_len);
//     return fields;
// }
//
// static response_fields read_response(const etcd_kv_response *r)
// {
//     return (response_fields){etcd_kv_response_revision(r), etcd_kv_response_count(r), etcd_kv_response_cluster_id(r),
//                              etcd_kv_response_member_id(r), etcd_kv_response_raft_term(r), etcd_kv_response_len(r),
//                              etcd_kv_response_part_count(r), etcd_kv_response_more(r), etcd_kv_response_succeeded(r),
//                              read_kv(etcd_kv_response_get(r, 0))};
// }
//
// static events_fields read_events(const etcd_kv_events *events)
// {
//     return (events_fields){etcd_kv_events_revision(events), etcd_kv_events_len(events), etcd_kv_events_is_state(events)};
// }
//
// static kv_group read_response_group(const etcd_kv_response *response, size_t start, size_t end)
// {
//     kv_group group = {0};
//     for (size_t i = 0; i < GROUP_LEN && start + i < end; i++)
//         group.kvs[i] = read_kv(etcd_kv_response_get(response, start + i));
//     return group;
// }
//
// static kv_group read_events_group(const etcd_kv_events *events, size_t start, size_t end)
// {
//     kv_group group = {0};
//     for (size_t i = 0; i < GROUP_LEN && start + i < end; i++) {
//         group.kvs[i] = read_kv(etcd_kv_events_kv(events, start + i));
//         group.types[i] = etcd_kv_events_type(events, start + i);
//     }
//     return group;
// }
import "C"

import "unsafe"

func copyKVResponse(c *C.etcd_kv_response) *KVResponse {
	fields := C.read_response(c)
	response := &KVResponse{
		Revision:  int64(fields.revision),
		Kvs:       make([]*KeyValue, fields.len),
		Count:     int64(fields.count),
		More:      bool(fields.more),
		Succeeded: bool(fields.succeeded),
		ClusterID: uint64(fields.cluster_id),
		MemberID:  uint64(fields.member_id),
		RaftTerm:  uint64(fields.raft_term),
	}
	if fields.len > 0 {
		response.Kvs[0] = new(KeyValue).fill(&fields.first)
	}
	for start := C.size_t(1); start < fields.len; start += C.GROUP_LEN {
		group := C.read_response_group(c, start, fields.len)
		for i := C.size_t(0); i < C.GROUP_LEN && start+i < fields.len; i++ {
			response.Kvs[start+i] = new(KeyValue).fill(&group.kvs[i])
		}
	}
	for i := range fields.part_count {
		response.Responses = append(response.Responses, copyKVResponse(C.etcd_kv_response_part(c, i)))
	}
	return response
}

func copyEvents(c *C.etcd_kv_events, prevKV bool) *WatchResponse {
	fields := C.read_events(c)
	events := make([]*KVEvent, fields.len)
	for start := C.size_t(0); start < fields.len; start += C.GROUP_LEN {
		group := C.read_events_group(c, start, fields.len)
		for i := C.size_t(0); i < C.GROUP_LEN && start+i < fields.len; i++ {
			both := new(struct { // one allocation
				event KVEvent
				kv    KeyValue
			})
			both.event = KVEvent{Type: EventType(group.types[i]), Kv: both.kv.fill(&group.kvs[i])}
			if prevKV {
				both.event.PrevKv = copyKeyValue(C.etcd_kv_events_prev_kv(c, start+i))
			}
			events[start+i] = &both.event
		}
	}
	return &WatchResponse{Events: events, Revision: int64(fields.revision), IsState: bool(fields.is_state)}
}

func copyKeyValue(c *C.etcd_kv) *KeyValue {
	if c == nil {
		return nil
	}
	fields := C.read_kv(c)
	return new(KeyValue).fill(&fields)
}

// Each has bytes of its own, so that keeping one does not keep the whole response.
func (kv *KeyValue) fill(fields *C.kv_fields) *KeyValue {
	both := make([]byte, fields.key_len+fields.value_len)
	keyLen := copy(both, unsafe.Slice((*byte)(unsafe.Pointer(fields.key)), fields.key_len))
	copy(both[keyLen:], unsafe.Slice((*byte)(unsafe.Pointer(fields.value)), fields.value_len))
	kv.Key, kv.Value = both[:keyLen:keyLen], both[keyLen:]
	kv.Version, kv.Lease = int64(fields.version), LeaseID(fields.lease)
	kv.CreateRevision, kv.ModRevision = int64(fields.create_revision), int64(fields.mod_revision)
	return kv
}
