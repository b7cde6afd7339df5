package etcd

// #include <etcd_client.h>
import "C"

import "context"

// Status is what kind of error it was. It is an error itself, so that errors.Is(err, etcd.ErrCluster) asks for it.
type Status int32

const (
	ErrInvalidArgument  Status = C.ETCD_ERR_INVALID_ARGUMENT
	ErrClosed           Status = C.ETCD_ERR_CLOSED
	ErrWouldDeadlock    Status = C.ETCD_ERR_WOULD_DEADLOCK
	ErrForked           Status = C.ETCD_ERR_FORKED
	ErrBusy             Status = C.ETCD_ERR_BUSY
	ErrUnsupported      Status = C.ETCD_ERR_UNSUPPORTED
	ErrCanceled         Status = C.ETCD_ERR_CANCELED          // errors.Is(err, context.Canceled) too
	ErrDeadlineExceeded Status = C.ETCD_ERR_DEADLINE_EXCEEDED // errors.Is(err, context.DeadlineExceeded) too
	ErrCluster          Status = C.ETCD_ERR_CLUSTER           // no endpoint answered: Error.Endpoints says why
	ErrNoEndpoints      Status = C.ETCD_ERR_NO_ENDPOINTS
	ErrNoLeaderEndpoint Status = C.ETCD_ERR_NO_LEADER_ENDPOINT
	ErrAPINotServed     Status = C.ETCD_ERR_API_NOT_SERVED // v2 is off or gone on this server
	ErrConnect          Status = C.ETCD_ERR_CONNECT
	ErrDNS              Status = C.ETCD_ERR_DNS
	ErrTLS              Status = C.ETCD_ERR_TLS
	ErrIO               Status = C.ETCD_ERR_IO
	ErrTimeout          Status = C.ETCD_ERR_TIMEOUT
	ErrHTTPStatus       Status = C.ETCD_ERR_HTTP_STATUS
	ErrNoLeader         Status = C.ETCD_ERR_NO_LEADER
	ErrTooManyRedirects Status = C.ETCD_ERR_TOO_MANY_REDIRECTS
	ErrBadRedirect      Status = C.ETCD_ERR_BAD_REDIRECT
	ErrAPI              Status = C.ETCD_ERR_API // etcd refused: Error.Code says why
	ErrAuth             Status = C.ETCD_ERR_AUTH
	ErrMembers          Status = C.ETCD_ERR_MEMBERS
	ErrInvalidResponse  Status = C.ETCD_ERR_INVALID_RESPONSE
	ErrEmptyBody        Status = C.ETCD_ERR_EMPTY_BODY
	ErrTooLarge         Status = C.ETCD_ERR_TOO_LARGE
	ErrNotReady         Status = C.ETCD_ERR_NOT_READY  // the mirror has no state yet
	ErrCondition        Status = C.ETCD_ERR_CONDITION  // the key has another state, which is in Error.Kv
	ErrLocked           Status = C.ETCD_ERR_LOCKED     // somebody else holds the lock: see Error.Kv
	ErrLeaseLost        Status = C.ETCD_ERR_LEASE_LOST // the session has ended, or the lock is no longer held
	ErrNoMemory         Status = C.ETCD_ERR_NO_MEMORY
	ErrPanic            Status = C.ETCD_ERR_PANIC
	ErrInternal         Status = C.ETCD_ERR_INTERNAL
)

// Error says in a few words what the status means.
func (s Status) Error() string { return C.GoString(C.etcd_status_text(C.etcd_status(s))) }

// Name is the name in C, such as ETCD_ERR_CLUSTER.
func (s Status) Name() string { return C.GoString(C.etcd_status_name(C.etcd_status(s))) }

// Is makes the ends of a context the same errors as Go's own.
func (s Status) Is(target error) bool {
	return s == ErrCanceled && target == context.Canceled ||
		s == ErrDeadlineExceeded && target == context.DeadlineExceeded
}
