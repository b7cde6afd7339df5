package etcd

// #include <etcd_client.h>
import "C"

import (
	"fmt"
	"reflect"
	"time"
)

// GetOptions are those of Client.Get; nil means the defaults. A get sees every acknowledged write, unless it is a local read.
type GetOptions struct {
	Recursive bool // everything below a directory
	Sort      bool // the children by their keys
	Quorum    bool // no local read, even with Config.LocalReads
	Local     bool // a local read, even without Config.LocalReads: one member answers from its own copy, which can be old
	NoTTLs    bool // over v3, no request for the TTL of each key: such a node has no TTL, and TTLIsGuessed
}

func (o *GetOptions) c() (*C.etcd_get_options, error) {
	if o == nil {
		return nil, nil
	}
	if o.Quorum && o.Local {
		return nil, &Error{Status: ErrInvalidArgument, Message: "GetOptions: Quorum and Local exclude each other; set one of them"}
	}
	c := C.etcd_get_options_new()
	C.etcd_get_options_set_recursive(c, flag(o.Recursive))
	C.etcd_get_options_set_sort(c, flag(o.Sort))
	C.etcd_get_options_set_no_ttls(c, flag(o.NoTTLs))
	if o.Quorum || o.Local {
		C.etcd_get_options_set_quorum(c, flag(o.Quorum))
	}
	return c, nil
}

// PrevExist is what a Set demands of the key.
type PrevExist int32

const (
	PrevIgnore  PrevExist = C.ETCD_PREV_IGNORE
	PrevDoes    PrevExist = C.ETCD_PREV_EXIST    // it has to exist
	PrevDoesNot PrevExist = C.ETCD_PREV_NO_EXIST // it must not exist
)

// The fields PrevValue and PrevIndex are interfaces, because an empty value or a zero must not pass for no condition.

// Returns the bytes of a PrevValue that is not nil.
func (a *arguments) prevValue(given any) (*C.char, C.size_t) {
	value, isString := given.(string)
	if !isString {
		a.refuse(fmt.Sprintf("PrevValue: has the type %T; use a string", given))
	} else if value == "" {
		a.refuse("PrevValue: is empty, and etcd cannot compare with an empty value; compare PrevIndex with the node's ModifiedIndex")
	}
	return a.bytes(value)
}

// Returns the number of a PrevIndex, and 0 for nil.
func (a *arguments) prevIndex(given any) C.uint64_t {
	switch index := reflect.ValueOf(given); {
	case given == nil:
	case index.CanUint() && index.Uint() > 0:
		return C.uint64_t(index.Uint())
	case index.CanInt() && index.Int() > 0:
		return C.uint64_t(index.Int())
	case index.CanUint() || index.CanInt():
		a.refuse(fmt.Sprintf("PrevIndex: is %d, which no key has; to set a key that must not exist, use PrevDoesNot", given))
	default:
		a.refuse(fmt.Sprintf("PrevIndex: has the type %T; use an integer", given))
	}
	return 0
}

// SetOptions are those of Client.Set; nil means the defaults.
type SetOptions struct {
	PrevValue        any // compare and swap with a string; "" is ErrInvalidArgument; nil does not compare
	PrevIndex        any // compare and swap with an integer; 0 is ErrInvalidArgument; nil does not compare
	PrevExist        PrevExist
	TTL              time.Duration // rounded up to whole seconds; 0: none
	Refresh          bool          // renew the TTL alone; the value must be empty
	Dir              bool          // make a directory
	NoValueOnSuccess bool          // the response has no nodes
	Resend           *bool         // whether a plain Set may be applied twice; nil: as in Config.ResendSets
}

func (o *SetOptions) c(a *arguments) (*C.etcd_set_options, error) {
	if o == nil {
		return nil, nil
	}
	c := C.etcd_set_options_new()
	set := setter{arguments: a}
	if o.PrevValue != nil {
		value, length := a.prevValue(o.PrevValue)
		set.by("previous value", C.etcd_set_options_set_prev_value(c, value, length))
	}
	if o.Resend != nil {
		set.by("resend", C.etcd_set_options_set_resend(c, flag(*o.Resend)))
	}
	if o.TTL != 0 {
		set.by("TTL of "+o.TTL.String(), C.etcd_set_options_set_ttl_ms(c, milliseconds(o.TTL)))
	}
	set.by("previous index", C.etcd_set_options_set_prev_index(c, a.prevIndex(o.PrevIndex)))
	set.by("previous existence", C.etcd_set_options_set_prev_exist(c, C.etcd_prev_exist(o.PrevExist)))
	set.by("refresh", C.etcd_set_options_set_refresh(c, flag(o.Refresh)))
	set.by("directory", C.etcd_set_options_set_dir(c, flag(o.Dir)))
	set.by("no value on success", C.etcd_set_options_set_no_value_on_success(c, flag(o.NoValueOnSuccess)))
	return c, set.err()
}

// DeleteOptions are those of Client.Delete; nil means the defaults.
type DeleteOptions struct {
	PrevValue any  // compare and delete; as in SetOptions
	PrevIndex any  // compare and delete; as in SetOptions
	Recursive bool // a directory with all that is below it
	Dir       bool // an empty directory
}

func (o *DeleteOptions) c(a *arguments) (*C.etcd_delete_options, error) {
	if o == nil {
		return nil, nil
	}
	c := C.etcd_delete_options_new()
	set := setter{arguments: a}
	if o.PrevValue != nil {
		value, length := a.prevValue(o.PrevValue)
		set.by("previous value", C.etcd_delete_options_set_prev_value(c, value, length))
	}
	set.by("previous index", C.etcd_delete_options_set_prev_index(c, a.prevIndex(o.PrevIndex)))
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

	// Linger is for a program that makes a watcher for each event. After Stop, the watch stays open for this long, and the watcher
	// that goes on from there takes it over. 0: a second, if the watcher had an AfterIndex and has given one event.
	Linger time.Duration
	Skip   uint64 // the events of the index after AfterIndex to leave out, to go on inside a transaction: see Response.MoreFollow
}

func (o *WatcherOptions) c(a *arguments) *C.etcd_watcher_options {
	if o == nil {
		return nil
	}
	c := C.etcd_watcher_options_new()
	C.etcd_watcher_options_set_after_index(c, C.uint64_t(o.AfterIndex))
	C.etcd_watcher_options_set_skip(c, C.uint64_t(o.Skip))
	if C.etcd_watcher_options_set_linger_ms(c, milliseconds(o.Linger)) != C.ETCD_OK {
		a.refuse("Linger: is negative or more than a day")
	}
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
