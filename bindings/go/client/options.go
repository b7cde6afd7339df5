package client

import (
	"strconv"
	"time"

	"example.org/etcd/etcd"
)

// PrevExistType is what a Set demands of its key.
type PrevExistType string

const (
	PrevIgnore  PrevExistType = ""      // nothing
	PrevExist   PrevExistType = "true"  // it has to exist
	PrevNoExist PrevExistType = "false" // it must not exist
)

// GetOptions are those of KeysAPI.Get.
type GetOptions struct {
	Recursive bool // everything below a directory
	Sort      bool // the children by their keys
	Quorum    bool // a fresh read even with the setting LocalReads; without that setting, every get is fresh
}

// SetOptions are those of KeysAPI.Set.
type SetOptions struct {
	PrevValue        string // compare and swap; "" does not compare
	PrevIndex        uint64 // compare and swap; 0 does not compare
	PrevExist        PrevExistType
	TTL              time.Duration // rounded down to whole seconds, but to at least one; 0 or less: none
	Refresh          bool          // renew the TTL without an event; the value must be empty
	Dir              bool          // make a directory; the value and PrevValue are ignored
	NoValueOnSuccess bool          // the response has no nodes
}

// DeleteOptions are those of KeysAPI.Delete.
type DeleteOptions struct {
	PrevValue string // compare and delete; "" does not compare
	PrevIndex uint64 // compare and delete; 0 does not compare
	Recursive bool   // a directory with all that is below it
	Dir       bool   // an empty directory
}

// CreateInOrderOptions are those of KeysAPI.CreateInOrder.
type CreateInOrderOptions struct {
	TTL time.Duration // as in SetOptions
}

// WatcherOptions are those of KeysAPI.Watcher.
type WatcherOptions struct {
	AfterIndex uint64 // the first event is the one after it; 0: from the first Next on
	Recursive  bool   // everything below the key
}

// The package's own reads must not need a quorum, because the program's call may need none.
var localRead = &etcd.GetOptions{Local: true}

func orZero[Options any](given *Options) (options Options) {
	if given != nil {
		options = *given
	}
	return options
}

// In the original, a zero value means no condition.
func unlessZero[T comparable](condition T) any {
	var zero T
	if condition == zero {
		return nil
	}
	return condition
}

func (o SetOptions) native() (*etcd.SetOptions, error) {
	options := &etcd.SetOptions{
		PrevIndex: unlessZero(o.PrevIndex), TTL: wholeSeconds(o.TTL), Refresh: o.Refresh, Dir: o.Dir, NoValueOnSuccess: o.NoValueOnSuccess,
	}
	if !o.Dir {
		options.PrevValue = unlessZero(o.PrevValue)
	}
	if o.PrevExist != PrevIgnore {
		// etcd reads the text in this way, and refuses any other with this error.
		exists, err := strconv.ParseBool(string(o.PrevExist))
		if err != nil {
			return nil, Error{Code: ErrorCodeInvalidField, Message: "Invalid field", Cause: "invalid value for prevExist"}
		}
		options.PrevExist = etcd.PrevDoesNot
		if exists {
			options.PrevExist = etcd.PrevDoes
		}
	}
	return options, nil
}

// The original rounds down, and the library up.
func wholeSeconds(ttl time.Duration) time.Duration {
	switch {
	case ttl <= 0:
		return 0
	case ttl < time.Second:
		return time.Second // with 0, the key would stay for ever
	}
	return ttl.Truncate(time.Second)
}
