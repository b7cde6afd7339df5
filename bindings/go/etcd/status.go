package etcd

// #include <etcd_client.h>
import "C"

import "context"

// Status is what kind of error it was. It is an error itself, so that errors.Is(err, etcd.ErrCluster) asks for it.
type Status int32

// Error says in a few words what the status means.
func (s Status) Error() string { return C.GoString(C.etcd_status_text(C.etcd_status(s))) }

// Name is the name in C, such as ETCD_ERR_CLUSTER.
func (s Status) Name() string { return C.GoString(C.etcd_status_name(C.etcd_status(s))) }

// Is makes the ends of a context the same errors as Go's own.
func (s Status) Is(target error) bool {
	return s == ErrCanceled && target == context.Canceled ||
		s == ErrDeadlineExceeded && target == context.DeadlineExceeded
}
