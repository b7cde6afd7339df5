package etcd

// #include <etcd_client.h>
import "C"

import "time"

// GetOptions are those of Client.Get; nil means the defaults.
type GetOptions struct {
	Recursive bool // everything below a directory
	Sort      bool // the children by their keys
	Quorum    bool // what the majority has agreed on
}

func (o *GetOptions) c() (*C.etcd_get_options, error) {
	if o == nil {
		return nil, nil
	}
	c := C.etcd_get_options_new()
	C.etcd_get_options_set_recursive(c, flag(o.Recursive))
	C.etcd_get_options_set_sort(c, flag(o.Sort))
	C.etcd_get_options_set_quorum(c, flag(o.Quorum))
	return c, nil
}

// PrevExist is what a Set demands of the key.
type PrevExist int32

const (
	PrevIgnore  PrevExist = C.ETCD_PREV_IGNORE
	PrevDoes    PrevExist = C.ETCD_PREV_EXIST    // it has to exist
	PrevDoesNot PrevExist = C.ETCD_PREV_NO_EXIST // it must not exist
)

// SetOptions are those of Client.Set; nil means the defaults.
type SetOptions struct {
	PrevValue        string // compare and swap; "" does not compare
	PrevIndex        uint64 // compare and swap; 0 does not compare
	PrevExist        PrevExist
	TTL              time.Duration // rounded up to whole seconds; 0: none
	Refresh          bool          // renew the TTL alone; the value must be empty
	Dir              bool          // make a directory
	NoValueOnSuccess bool          // the response has no nodes
	Resend           *bool         // whether a plain Set that may have arrived is sent again; nil: as in Config
}

func (o *SetOptions) c(a *arguments) (*C.etcd_set_options, error) {
	if o == nil {
		return nil, nil
	}
	c := C.etcd_set_options_new()
	set := setter{arguments: a}
	if o.PrevValue != "" {
		value, length := a.bytes(o.PrevValue)
		set.by("previous value", C.etcd_set_options_set_prev_value(c, value, length))
	}
	if o.Resend != nil {
		set.by("resend", C.etcd_set_options_set_resend(c, flag(*o.Resend)))
	}
	if o.TTL != 0 {
		set.by("TTL of "+o.TTL.String(), C.etcd_set_options_set_ttl_ms(c, milliseconds(o.TTL)))
	}
	set.by("previous index", C.etcd_set_options_set_prev_index(c, C.uint64_t(o.PrevIndex)))
	set.by("previous existence", C.etcd_set_options_set_prev_exist(c, C.etcd_prev_exist(o.PrevExist)))
	set.by("refresh", C.etcd_set_options_set_refresh(c, flag(o.Refresh)))
	set.by("directory", C.etcd_set_options_set_dir(c, flag(o.Dir)))
	set.by("no value on success", C.etcd_set_options_set_no_value_on_success(c, flag(o.NoValueOnSuccess)))
	return c, set.err()
}

// DeleteOptions are those of Client.Delete; nil means the defaults.
type DeleteOptions struct {
	PrevValue string // compare and delete; "" does not compare
	PrevIndex uint64 // compare and delete; 0 does not compare
	Recursive bool   // a directory with all that is below it
	Dir       bool   // an empty directory
}

func (o *DeleteOptions) c(a *arguments) (*C.etcd_delete_options, error) {
	if o == nil {
		return nil, nil
	}
	c := C.etcd_delete_options_new()
	set := setter{arguments: a}
	if o.PrevValue != "" {
		value, length := a.bytes(o.PrevValue)
		set.by("previous value", C.etcd_delete_options_set_prev_value(c, value, length))
	}
	set.by("previous index", C.etcd_delete_options_set_prev_index(c, C.uint64_t(o.PrevIndex)))
	set.by("recursive", C.etcd_delete_options_set_recursive(c, flag(o.Recursive)))
	set.by("directory", C.etcd_delete_options_set_dir(c, flag(o.Dir)))
	return c, set.err()
}

// CreateInOrderOptions are those of Client.CreateInOrder; nil means the defaults.
type CreateInOrderOptions struct {
	TTL time.Duration // rounded up to whole seconds; 0: none
}

func (o *CreateInOrderOptions) c() (*C.etcd_create_in_order_options, error) {
	if o == nil || o.TTL == 0 {
		return nil, nil
	}
	c := C.etcd_create_in_order_options_new()
	var set setter
	set.by("TTL of "+o.TTL.String(), C.etcd_create_in_order_options_set_ttl_ms(c, milliseconds(o.TTL)))
	return c, set.err()
}

// WatcherOptions are those of Client.Watcher and Client.Watch; nil means the defaults.
type WatcherOptions struct {
	AfterIndex uint64 // the first event is the one after it; 0: from now on
	Recursive  bool   // everything below the key
	Resync     bool   // the whole state instead of EventIndexCleared, as a response with the action "resync"

	NoStream    bool          // over v2, one request for each event, for proxies that buffer
	IdleTimeout time.Duration // within which a silent member is left; 0: 10 s; negative: never
}

func (o *WatcherOptions) c() *C.etcd_watcher_options {
	if o == nil {
		return nil
	}
	c := C.etcd_watcher_options_new()
	C.etcd_watcher_options_set_after_index(c, C.uint64_t(o.AfterIndex))
	C.etcd_watcher_options_set_recursive(c, flag(o.Recursive))
	C.etcd_watcher_options_set_resync(c, flag(o.Resync))
	C.etcd_watcher_options_set_stream(c, flag(!o.NoStream))
	if o.IdleTimeout > 0 {
		C.etcd_watcher_options_set_idle_timeout_ms(c, milliseconds(o.IdleTimeout))
	} else if o.IdleTimeout < 0 {
		C.etcd_watcher_options_set_idle_timeout_ms(c, 0)
	}
	return c
}
