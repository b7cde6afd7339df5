package client

import (
	"errors"
	"fmt"
	"strings"

	"example.org/etcd/etcd"
)

// The values of Error.Code.
const (
	ErrorCodeKeyNotFound       = 100
	ErrorCodeTestFailed        = 101
	ErrorCodeNotFile           = 102
	ErrorCodeNotDir            = 104
	ErrorCodeNodeExist         = 105
	ErrorCodeRootROnly         = 107
	ErrorCodeDirNotEmpty       = 108
	ErrorCodeUnauthorized      = 110
	ErrorCodePrevValueRequired = 201
	ErrorCodeTTLNaN            = 202
	ErrorCodeIndexNaN          = 203
	ErrorCodeInvalidField      = 209
	ErrorCodeInvalidForm       = 210
	ErrorCodeRaftInternal      = 300
	ErrorCodeLeaderElect       = 301
	ErrorCodeWatcherCleared    = 400
	ErrorCodeEventIndexCleared = 401
)

// These errors are never wrapped, so == finds them.
var (
	ErrNoEndpoints      = errors.New("client: the list of endpoints is empty; give the client URL of at least one member")
	ErrNoLeaderEndpoint = errors.New("client: found no leader with a usable client URL; check the cluster's health, and sync again")
	ErrInvalidJSON      = errors.New("client: the response is not one of etcd's keys API; check that the endpoints are client URLs of " +
		"the cluster; if it has stopped serving v2, make a new client whose Protocol is not 2, " +
		"and let any proxy before it pass gRPC, which needs HTTP/2")
	ErrEmptyBody = errors.New("client: the response has no body; check the proxies between this program and etcd")

	// ErrTooManyRedirects appears in ClusterError.Errors.
	ErrTooManyRedirects = errors.New("client: the limit of redirects was reached; check the proxies for a loop, or set Config.CheckRedirect")

	// ErrClusterUnavailable is never returned. The text of a ClusterError begins with it, and programs search for these words.
	ErrClusterUnavailable = errors.New("client: etcd cluster is unavailable or misconfigured")

	// ErrNoRequest is never returned. It is here for programs that name it.
	ErrNoRequest = errors.New("client: the call has produced no request")
)

// Error is etcd's refusal of a call about keys. It is returned as a value: assert err.(Error).
type Error struct {
	Code    int    `json:"errorCode"`
	Message string `json:"message"`
	Cause   string `json:"cause"`
	Index   uint64 `json:"index"`

	cause error
}

func (e Error) Error() string {
	return fmt.Sprintf("%d: %s (%s) [%d]", e.Code, e.Message, e.Cause, e.Index)
}

// Unwrap lets errors.As find the *etcd.Error with the Outcome, if Code is 0, or is ErrorCodeUnauthorized over v3.
func (e Error) Unwrap() error { return e.cause }

// ClusterError says that no endpoint has completed a call.
type ClusterError struct {
	Errors []error // one for each attempt

	cause error
}

func (ce *ClusterError) Error() string {
	return strings.Join(append([]string{ErrClusterUnavailable.Error()}, ce.lines()...), "; ")
}

// Detail has a line for each of the Errors.
func (ce *ClusterError) Detail() string { return strings.Join(ce.lines(), "") }

// Unwrap lets errors.As find the *etcd.Error, whose Outcome says whether a write has happened.
func (ce *ClusterError) Unwrap() error { return ce.cause }

func (ce *ClusterError) lines() []string {
	lines := make([]string, len(ce.Errors))
	for i := range lines {
		lines[i] = fmt.Sprintf("error #%d: %v\n", i, ce.Errors[i])
	}
	return lines
}

// IsKeyNotFound says whether err itself is an Error with ErrorCodeKeyNotFound.
func IsKeyNotFound(err error) bool {
	refusal, _ := err.(Error)
	return refusal.Code == ErrorCodeKeyNotFound
}

// IsUserNotFound says whether a call has named a user that does not exist.
func IsUserNotFound(err error) bool { return errors.Is(err, etcd.UserNotFound) }

// IsRoleNotFound says whether a call has named a role that does not exist.
func IsRoleNotFound(err error) bool { return errors.Is(err, etcd.RoleNotFound) }
