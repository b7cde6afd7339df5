package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// Outcome says of a failed write whether it happened.
type Outcome int32

const (
	NotApplied   Outcome = C.ETCD_NOT_APPLIED // also of every failed read
	MaybeApplied Outcome = C.ETCD_MAYBE_APPLIED
	Applied      Outcome = C.ETCD_APPLIED
)

func (o Outcome) String() string {
	switch o {
	case NotApplied:
		return "not applied"
	case MaybeApplied:
		return "maybe applied"
	case Applied:
		return "applied"
	}
	return "unknown"
}

// Error is what went wrong in a call.
type Error struct {
	Status     Status
	Message    string // what happened, where, and what to do next, on one line
	Outcome    Outcome
	Endpoint   string   // its URL without credentials; "" when the error concerns none or several
	Endpoints  []*Error // what happened at each endpoint that was tried, in that order
	HTTPStatus int      // 0: there was no answer
	Code       Code     // etcd's own; 0: etcd did not refuse
	APIMessage string   // etcd's own, such as "Key not found"
	Cause      string   // etcd's own, such as the key
	Index      uint64   // of etcd's store when it refused: a watch can start after it

	// Transient says that waiting can cure this error of a watcher, as in an outage, so read again. Otherwise somebody has to act,
	// as after a wrong certificate. Whether a write may be repeated is told by Outcome.
	Transient bool

	GRPCCode int       // of a refusal over v3; unlike Code, it differs between versions of etcd
	Kv       *KeyValue // the key after ErrCondition (nil: missing), the holder after ErrLocked

	// The keys of a KV.PutMany, each list in sorted order.
	Written, MaybeWritten, NotWritten []string

	also       error // another target that Is accepts
	network    error // of Config.Dialer or of the system
	systemCode int32 // an errno, or the negative number of a dialer's error
}

func (e *Error) Error() string { return e.Message }

// Unwrap gives the status, which is what errors.Is compares with.
func (e *Error) Unwrap() error { return e.Status }

// Timeout says whether time ran out, as os.IsTimeout and net.Error ask it: the deadline of the call, or what one endpoint may take.
func (e *Error) Timeout() bool {
	return e.Status == ErrDeadlineExceeded || e.Status == ErrTimeout
}

// Is compares with etcd's own code, and with the error of Config.Dialer or of the system at any endpoint, such as
// syscall.ECONNREFUSED.
func (e *Error) Is(target error) bool {
	if e.also != nil && errors.Is(e.also, target) {
		return true
	}
	switch target := target.(type) {
	case Code:
		return target != 0 && target == e.Code
	case Status:
		return false // Unwrap gives the only status that counts.
	}
	// A dialer's own timeout must not pass for the end of the call's context.
	return target != context.Canceled && target != context.DeadlineExceeded &&
		e.hasCause(func(cause error) bool { return errors.Is(cause, target) })
}

// As finds the error of Config.Dialer, or the syscall.Errno of the system, at any endpoint.
// It finds a net.Error only if the network has failed the call.
func (e *Error) As(target any) bool {
	if found, ok := target.(*net.Error); ok {
		if !e.isOfNetwork() {
			return false
		}
		*found = networkError{e}
		return true
	}
	return e.hasCause(func(cause error) bool { return errors.As(cause, target) })
}

func isTransient(err error) bool {
	failure, ok := errors.AsType[*Error](err)
	return ok && failure.Transient
}

// A copy of an error object.
func copyError(err *C.etcd_error) *Error {
	e := &Error{
		Status:     Status(C.etcd_error_status(err)),
		Message:    message(err),
		Outcome:    Outcome(C.etcd_error_outcome(err)),
		Endpoint:   C.GoString(C.etcd_error_endpoint(err)),
		HTTPStatus: int(C.etcd_error_http_status(err)),
		Code:       Code(C.etcd_error_api_code(err)),
		APIMessage: C.GoString(C.etcd_error_api_message(err)),
		Cause:      C.GoString(C.etcd_error_api_cause(err)),
		Index:      uint64(C.etcd_error_api_index(err)),
		Transient:  bool(C.etcd_error_is_transient(err)),
		GRPCCode:   int(C.etcd_error_grpc_code(err)),
		Kv:         copyKeyValue(C.etcd_error_kv(err)),
		systemCode: int32(C.etcd_error_system_code(err)),
	}
	if e.systemCode > 0 {
		e.network = syscall.Errno(e.systemCode)
	}
	// Over v2, these refusals have no code.
	if C.etcd_error_is_user_not_found(err) {
		e.also = UserNotFound
	} else if C.etcd_error_is_role_not_found(err) {
		e.also = RoleNotFound
	}
	for i := range C.etcd_error_list_len(err) {
		e.Endpoints = append(e.Endpoints, copyError(C.etcd_error_list_get(err, i)))
	}
	return e
}

// Its advice names the fields and functions of this package.
func message(err *C.etcd_error) string {
	return C.GoString(C.etcd_error_message_in(err, C.ETCD_LANGUAGE_GO))
}

// An error of which the library has told no more than the status.
func statusError(status Status) error {
	return &Error{Status: status, Message: status.Error()}
}

// What a function of the library has told, whose error object is freed here; nil for ETCD_OK.
func failure(status C.etcd_status, err *C.etcd_error) error {
	if status == C.ETCD_OK {
		return nil
	}
	if err == nil {
		return statusError(Status(status))
	}
	defer C.etcd_error_free(err)
	return copyError(err)
}

// The end of a context where no call of the library has told it.
func contextError(ctx context.Context) *Error {
	status := ErrCanceled
	if ctx.Err() == context.DeadlineExceeded {
		status = ErrDeadlineExceeded
	}
	err := &Error{Status: status, Message: status.Error()}
	explainCancellation(ctx, err)
	return err
}

// The library sees only a cancellation when ctx ends because its lock or session was lost.
func explainCancellation(ctx context.Context, err error) error {
	if e, ok := err.(*Error); ok && e.Status == ErrCanceled && errors.Is(ctx.Err(), ErrLeaseLost) {
		e.Status, e.Message = ErrLeaseLost, ctx.Err().Error()+": "+e.Message
	}
	return err
}
