package etcd

// #include <etcd_client.h>
import "C"

import "time"

// WithPrefix selects all keys that begin with the key. A delete refuses the empty prefix.
func WithPrefix() OpOption {
	return OpOption{
		name:    "WithPrefix",
		get:     func(o getOptions, _ *arguments) { C.etcd_kv_get_options_set_prefix(o, 1) },
		delete:  func(o deleteOptions, _ *arguments) { C.etcd_kv_delete_options_set_prefix(o, 1) },
		watcher: func(o watcherOptions, _ *arguments) { C.etcd_kv_watcher_options_set_prefix(o, 1) },
	}
}

// WithFromKey selects the key and all greater keys.
func WithFromKey() OpOption {
	return OpOption{
		name:    "WithFromKey",
		get:     func(o getOptions, _ *arguments) { C.etcd_kv_get_options_set_from_key(o, 1) },
		delete:  func(o deleteOptions, _ *arguments) { C.etcd_kv_delete_options_set_from_key(o, 1) },
		watcher: func(o watcherOptions, _ *arguments) { C.etcd_kv_watcher_options_set_from_key(o, 1) },
	}
}

// WithRange selects the keys from the key up to but excluding end.
func WithRange(end string) OpOption {
	return OpOption{
		name:   "WithRange",
		get:    func(o getOptions, a *arguments) { C.etcd_kv_get_options_set_range_end(o, a.copy(end), size(end)) },
		delete: func(o deleteOptions, a *arguments) { C.etcd_kv_delete_options_set_range_end(o, a.copy(end), size(end)) },
		watcher: func(o watcherOptions, a *arguments) {
			C.etcd_kv_watcher_options_set_range_end(o, a.copy(end), size(end))
		},
	}
}

// GetPrefixRangeEnd returns the end of the range of all keys that begin with prefix.
func GetPrefixRangeEnd(prefix string) string {
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] < 0xff {
			return string(append([]byte(prefix[:i]), prefix[i]+1))
		}
	}
	return "\x00"
}

// WithAfterKey gets only the keys of the range that are greater than key.
func WithAfterKey(key string) OpOption {
	return OpOption{
		name: "WithAfterKey",
		get:  func(o getOptions, a *arguments) { C.etcd_kv_get_options_set_after_key(o, a.copy(key), size(key)) },
	}
}

// WithLimit gets at most so many keys; 0 means all.
func WithLimit(limit int64) OpOption {
	return OpOption{
		name: "WithLimit",
		get:  func(o getOptions, _ *arguments) { C.etcd_kv_get_options_set_limit(o, C.int64_t(limit)) },
	}
}

// WithRev gets the keys as they were at a revision, or starts a watch with the changes of that revision. 0 means now.
func WithRev(revision int64) OpOption {
	return OpOption{
		name: "WithRev",
		get:  func(o getOptions, _ *arguments) { C.etcd_kv_get_options_set_revision(o, C.int64_t(revision)) },
		watcher: func(o watcherOptions, _ *arguments) {
			after := revision // the library refuses 0, and revision 1 has no changes
			if revision > 1 {
				after--
			}
			if revision != 0 {
				C.etcd_kv_watcher_options_set_after_revision(o, C.int64_t(after))
			}
		},
	}
}

// WithStartRev starts a watch with the changes of a revision; 1 means the whole history. If the cluster has not reached the
// revision, the watch waits for it, where WithRev fails with FutureRevision.
func WithStartRev(revision int64) OpOption {
	return OpOption{
		name: "WithStartRev",
		watcher: func(o watcherOptions, _ *arguments) {
			C.etcd_kv_watcher_options_set_start_revision(o, C.int64_t(revision))
		},
	}
}

// SortTarget is the field by which WithSort orders keys.
type SortTarget int32

const (
	SortByKey            SortTarget = C.ETCD_KV_KEY
	SortByVersion        SortTarget = C.ETCD_KV_VERSION
	SortByCreateRevision SortTarget = C.ETCD_KV_CREATE_REVISION
	SortByModRevision    SortTarget = C.ETCD_KV_MOD_REVISION
	SortByValue          SortTarget = C.ETCD_KV_VALUE
)

// SortOrder is the direction of WithSort.
type SortOrder int32

const (
	SortAscend SortOrder = iota
	SortDescend
)

// WithSort sorts the keys of a get before the limit applies.
func WithSort(target SortTarget, order SortOrder) OpOption {
	return OpOption{
		name: "WithSort",
		get: func(o getOptions, _ *arguments) {
			C.etcd_kv_get_options_set_sort(o, C.etcd_kv_field(target), flag(order == SortDescend))
		},
	}
}

// WithSerializable lets one member answer a get. That needs no quorum, but the result may be old.
func WithSerializable() OpOption {
	return OpOption{
		name: "WithSerializable",
		get:  func(o getOptions, _ *arguments) { C.etcd_kv_get_options_set_serializable(o, 1) },
	}
}

// WithKeysOnly gets the keys without their values.
func WithKeysOnly() OpOption {
	return OpOption{
		name: "WithKeysOnly",
		get:  func(o getOptions, _ *arguments) { C.etcd_kv_get_options_set_keys_only(o, 1) },
	}
}

// WithCountOnly gets only the number of keys.
func WithCountOnly() OpOption {
	return OpOption{
		name: "WithCountOnly",
		get:  func(o getOptions, _ *arguments) { C.etcd_kv_get_options_set_count_only(o, 1) },
	}
}

// WithModRevs gets only keys with a mod revision from first to last. 0 leaves a side open.
func WithModRevs(first, last int64) OpOption {
	return OpOption{
		name: "WithModRevs",
		get: func(o getOptions, _ *arguments) {
			C.etcd_kv_get_options_set_mod_revisions(o, C.int64_t(first), C.int64_t(last))
		},
	}
}

// WithCreateRevs gets only keys with a create revision from first to last. 0 leaves a side open.
func WithCreateRevs(first, last int64) OpOption {
	return OpOption{
		name: "WithCreateRevs",
		get: func(o getOptions, _ *arguments) {
			C.etcd_kv_get_options_set_create_revisions(o, C.int64_t(first), C.int64_t(last))
		},
	}
}

// WithLease makes the key of a put end with a lease. 0 is refused, because the key would be permanent.
func WithLease(lease LeaseID) OpOption {
	return OpOption{
		name: "WithLease",
		put:  func(o putOptions, _ *arguments) { C.etcd_kv_put_options_set_lease(o, C.int64_t(lease)) },
	}
}

// WithTTL gives the key of a put a new lease of its own. The TTL is rounded up to seconds.
func WithTTL(ttl time.Duration) OpOption {
	return OpOption{
		name: "WithTTL",
		put:  func(o putOptions, a *arguments) { C.etcd_kv_put_options_set_ttl_ms(o, a.ttl(ttl)) },
	}
}

// WithIgnoreValue makes a put, whose value must be empty, keep the key's value.
func WithIgnoreValue() OpOption {
	return OpOption{
		name: "WithIgnoreValue",
		put:  func(o putOptions, _ *arguments) { C.etcd_kv_put_options_set_ignore_value(o, 1) },
	}
}

// WithIgnoreLease makes a put keep the key's lease.
func WithIgnoreLease() OpOption {
	return OpOption{
		name: "WithIgnoreLease",
		put:  func(o putOptions, _ *arguments) { C.etcd_kv_put_options_set_ignore_lease(o, 1) },
	}
}

// WithPrevKV returns what a put or delete replaced in KVResponse.Kvs, and what an event replaced in KVEvent.PrevKv.
func WithPrevKV() OpOption {
	return OpOption{
		name:    "WithPrevKV",
		put:     func(o putOptions, _ *arguments) { C.etcd_kv_put_options_set_prev_kv(o, 1) },
		delete:  func(o deleteOptions, _ *arguments) { C.etcd_kv_delete_options_set_prev_kv(o, 1) },
		watcher: func(o watcherOptions, _ *arguments) { C.etcd_kv_watcher_options_set_prev_kv(o, 1) },
	}
}

// WithPrevRev makes a put or delete fail with ErrCondition unless the key has this mod revision. 0 demands a missing key.
func WithPrevRev(revision int64) OpOption {
	return OpOption{
		name: "WithPrevRev",
		put:  func(o putOptions, _ *arguments) { C.etcd_kv_put_options_set_prev_revision(o, C.int64_t(revision)) },
		delete: func(o deleteOptions, _ *arguments) {
			C.etcd_kv_delete_options_set_prev_revision(o, C.int64_t(revision))
		},
	}
}

// WithFence makes a put, delete, PutMany, Update or Transact fail with ErrLeaseLost unless the lock is still held in the store.
func WithFence(lock *Lock) OpOption {
	return OpOption{
		name:   "WithFence",
		put:    func(o putOptions, a *arguments) { C.etcd_kv_put_options_set_lock(o, a.lock(lock)) },
		delete: func(o deleteOptions, a *arguments) { C.etcd_kv_delete_options_set_lock(o, a.lock(lock)) },
		fence:  func(a *arguments) *C.etcd_lock { return a.lock(lock) },
	}
}

// WithState makes a watch begin with all its keys, and send them again if its history is lost: see WatchResponse.IsState.
func WithState() OpOption {
	return OpOption{
		name:    "WithState",
		watcher: func(o watcherOptions, _ *arguments) { C.etcd_kv_watcher_options_set_state(o, 1) },
	}
}

// WithFilterPut omits puts from a watch.
func WithFilterPut() OpOption {
	return OpOption{
		name:    "WithFilterPut",
		watcher: func(o watcherOptions, _ *arguments) { C.etcd_kv_watcher_options_set_skip_puts(o, 1) },
	}
}

// WithFilterDelete omits deletes from a watch.
func WithFilterDelete() OpOption {
	return OpOption{
		name:    "WithFilterDelete",
		watcher: func(o watcherOptions, _ *arguments) { C.etcd_kv_watcher_options_set_skip_deletes(o, 1) },
	}
}

// WithIdleTimeout sets the time within which a watch leaves a silent member. The default is 10 s; 0 means never.
func WithIdleTimeout(timeout time.Duration) OpOption {
	return OpOption{
		name: "WithIdleTimeout",
		watcher: func(o watcherOptions, _ *arguments) {
			C.etcd_kv_watcher_options_set_idle_timeout_ms(o, milliseconds(timeout))
		},
	}
}
