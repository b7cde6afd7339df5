package etcd

// #include <etcd_client.h>
import "C"

import "context"

// MemberStatus is what a member reports about itself.
type MemberStatus struct {
	MemberID         string
	ClusterID        string
	LeaderID         string // "0": the member knows none
	Version          string
	StorageVersion   string // since etcd 3.6
	Revision         int64
	DBSize           int64 // bytes
	DBSizeInUse      int64 // bytes; Defragment frees the rest
	DBQuota          int64 // bytes; since etcd 3.6
	RaftIndex        uint64
	RaftTerm         uint64
	RaftAppliedIndex uint64
	IsLearner        bool
	IsDowngrading    bool
	DowngradeVersion string
	Errors           []string // such as alarms
}

// Status asks the member at an endpoint about itself; "" asks the first that answers.
func (c *Client) Status(ctx context.Context, endpoint string) (*MemberStatus, error) {
	var a arguments
	defer a.free()
	cEndpoint := a.optional("endpoint", endpoint)
	var status *C.etcd_member_status
	err := c.call(ctx, &a, func(context cContext) cFuture {
		return C.etcd_maintenance_status_async(c.c, context, cEndpoint)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_member_status(future, &status, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_member_status_free(status)
	return &MemberStatus{
		MemberID:         C.GoString(C.etcd_member_status_member_id(status)),
		ClusterID:        C.GoString(C.etcd_member_status_cluster_id(status)),
		LeaderID:         C.GoString(C.etcd_member_status_leader_id(status)),
		Version:          C.GoString(C.etcd_member_status_version(status)),
		StorageVersion:   C.GoString(C.etcd_member_status_storage_version(status)),
		Revision:         int64(C.etcd_member_status_revision(status)),
		DBSize:           int64(C.etcd_member_status_db_size(status)),
		DBSizeInUse:      int64(C.etcd_member_status_db_size_in_use(status)),
		DBQuota:          int64(C.etcd_member_status_db_quota(status)),
		RaftIndex:        uint64(C.etcd_member_status_raft_index(status)),
		RaftTerm:         uint64(C.etcd_member_status_raft_term(status)),
		RaftAppliedIndex: uint64(C.etcd_member_status_raft_applied_index(status)),
		IsLearner:        bool(C.etcd_member_status_is_learner(status)),
		IsDowngrading:    bool(C.etcd_member_status_is_downgrading(status)),
		DowngradeVersion: C.GoString(C.etcd_member_status_downgrade_version(status)),
		Errors:           goStrings(C.etcd_member_status_errors(status)),
	}, nil
}

// Defragment rewrites one member's database. The member serves nothing meanwhile.
func (c *Client) Defragment(ctx context.Context, endpoint string) error {
	var a arguments
	defer a.free()
	cEndpoint := a.text("endpoint", endpoint)
	return c.run(c.waiting(ctx), &a, func(context cContext) cFuture {
		return C.etcd_maintenance_defragment_async(c.c, context, cEndpoint)
	})
}

// MoveLeader makes a member the leader, and returns when it leads.
func (c *Client) MoveLeader(ctx context.Context, id string) error {
	var a arguments
	defer a.free()
	cID := a.text("id", id)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_maintenance_move_leader_async(c.c, context, cID)
	})
}

// DowngradeAction is a step of a downgrade.
type DowngradeAction int32

const (
	DowngradeValidate DowngradeAction = C.ETCD_DOWNGRADE_VALIDATE
	DowngradeEnable   DowngradeAction = C.ETCD_DOWNGRADE_ENABLE
	DowngradeCancel   DowngradeAction = C.ETCD_DOWNGRADE_CANCEL
)

// Downgrade checks, starts or cancels a downgrade to a version such as "3.6". It returns the cluster's version.
func (c *Client) Downgrade(ctx context.Context, action DowngradeAction, version string) (string, error) {
	var a arguments
	defer a.free()
	cVersion := a.optional("version", version)
	var clusterVersion *C.char
	err := c.call(ctx, &a, func(context cContext) cFuture {
		return C.etcd_maintenance_downgrade_async(c.c, context, C.etcd_downgrade_action(action), cVersion)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_string(future, &clusterVersion, nil, cErr)
	})
	defer C.etcd_string_free(clusterVersion)
	return C.GoString(clusterVersion), err
}

// KVHash is a hash of keys and their history. Members that differ only in Hash have different data.
type KVHash struct {
	Hash            uint32
	Revision        int64
	CompactRevision int64 // -1: never compacted
}

// HashKV hashes one member's history up to a revision; 0 means the newest.
func (c *Client) HashKV(ctx context.Context, endpoint string, revision int64) (KVHash, error) {
	var a arguments
	defer a.free()
	cEndpoint := a.optional("endpoint", endpoint)
	var hash C.uint32_t
	var hashed, compacted C.int64_t
	err := c.call(ctx, &a, func(context cContext) cFuture {
		return C.etcd_maintenance_hash_kv_async(c.c, context, cEndpoint, C.int64_t(revision))
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_hash(future, &hash, &hashed, &compacted, cErr)
	})
	return KVHash{uint32(hash), int64(hashed), int64(compacted)}, err
}

// AlarmType is the reason for an alarm.
type AlarmType int32

const (
	AlarmNoSpace AlarmType = C.ETCD_ALARM_NOSPACE
	AlarmCorrupt AlarmType = C.ETCD_ALARM_CORRUPT
)

// Alarm is an alarm that a member has raised.
type Alarm struct {
	MemberID string
	Type     AlarmType
}

// AlarmList lists the alarms of all members.
func (c *Client) AlarmList(ctx context.Context) ([]Alarm, error) {
	var list *C.etcd_alarms
	err := c.do(ctx, func(context cContext) cFuture {
		return C.etcd_maintenance_alarms_async(c.c, context)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_alarms(future, &list, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_alarms_free(list)
	var alarms []Alarm
	for i := range C.etcd_alarms_len(list) {
		alarms = append(alarms, Alarm{C.GoString(C.etcd_alarms_member_id(list, i)), AlarmType(C.etcd_alarms_type(list, i))})
	}
	return alarms, nil
}

// AlarmDisarm disarms the matching alarms. An empty field matches all.
func (c *Client) AlarmDisarm(ctx context.Context, alarm Alarm) error {
	var a arguments
	defer a.free()
	cID := a.optional("member id", alarm.MemberID)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_maintenance_disarm_async(c.c, context, cID, C.etcd_alarm_type(alarm.Type))
	})
}
