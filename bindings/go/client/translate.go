package client

import (
	"context"
	"errors"
	"syscall"
	"time"

	"example.org/etcd/etcd"
)

// The codes from here on are those of etcd v3, which a program for v2 does not know.
const firstV3Code = 1000

// Turns an error of the package etcd into the one that the original returns. One without a counterpart stays as it is.
func (c *cluster) translate(ctx context.Context, err error) error {
	failure, ok := err.(*etcd.Error)
	if !ok {
		return err
	}
	switch failure.Status {
	case etcd.ErrAPI:
		if failure.Code < firstV3Code {
			return errorFrom(failure)
		}
	case etcd.ErrAuth, etcd.ErrMembers:
		if failure.APIMessage != "" {
			return refusal{failure}
		}
	case etcd.ErrNoEndpoints:
		return ErrNoEndpoints
	case etcd.ErrNoLeaderEndpoint:
		return ErrNoLeaderEndpoint
	case etcd.ErrInvalidResponse, etcd.ErrAPINotServed:
		return ErrInvalidJSON
	case etcd.ErrEmptyBody:
		return ErrEmptyBody
	case etcd.ErrCanceled:
		return context.Canceled
	case etcd.ErrDeadlineExceeded:
		return context.DeadlineExceeded
	}
	if !isUnavailable(failure) {
		return err
	}
	if awaitPassedDeadline(ctx); ctx.Err() != nil {
		return ctx.Err()
	}
	return c.clusterError(failure)
}

// A refusal that the original knows has nothing but etcd's words, because programs compare it with ==. Where those do not help,
// it also gets the library's advice.
func errorFrom(failure *etcd.Error) Error {
	e := Error{Code: int(failure.Code), Message: failure.APIMessage, Cause: failure.Cause, Index: failure.Index}
	if e.Code == 0 || e.Code == ErrorCodeUnauthorized && failure.GRPCCode != 0 {
		if e.Cause != "" {
			e.Cause += ": "
		}
		e.Cause += failure.Message
		e.cause = failure
	}
	return e
}

// The library's timer may fire before Go's, and programs compare an error with ctx.Err().
func awaitPassedDeadline(ctx context.Context) {
	if deadline, ok := ctx.Deadline(); ok && ctx.Done() != nil && time.Until(deadline) <= 0 {
		<-ctx.Done()
	}
}

// Says whether the endpoints have failed, and not the call itself.
func isUnavailable(err error) bool {
	if failure, ok := err.(*etcd.Error); ok {
		switch failure.Status {
		case etcd.ErrCluster, etcd.ErrConnect, etcd.ErrDNS, etcd.ErrTLS, etcd.ErrIO, etcd.ErrTimeout, etcd.ErrHTTPStatus,
			etcd.ErrNoLeader, etcd.ErrTooManyRedirects, etcd.ErrBadRedirect:
			return true
		}
	}
	return false
}

func attemptsOf(failure *etcd.Error) []*etcd.Error {
	if len(failure.Endpoints) == 0 {
		return []*etcd.Error{failure}
	}
	return failure.Endpoints
}

func (c *cluster) clusterError(failure *etcd.Error) *ClusterError {
	attempts := attemptsOf(failure)
	all := &ClusterError{Errors: make([]error, len(attempts)), cause: withSystemText(failure)}
	for i, attempt := range attempts {
		all.Errors[i] = withSystemText(attempt)
		if attempt.Status == etcd.ErrTooManyRedirects {
			all.Errors[i] = c.redirects.exceeded
		}
	}
	return all
}

// Programs search for Go's text of an errno, such as "connection refused", so that goes in front of the message.
func withSystemText(failure *etcd.Error) *etcd.Error {
	number, ok := errors.AsType[syscall.Errno](failure)
	if !ok {
		return failure
	}
	copied := *failure
	copied.Message = number.Error() + ": " + failure.Message
	return &copied
}

// The original has no ClusterError for a create or delete, so a program that retries after one must not get it here either.
func withoutClusterError(response *Response, err error) (*Response, error) {
	if all, ok := err.(*ClusterError); ok {
		return nil, all.cause
	}
	return response, err
}

// A refusal about members, users or roles has only etcd's words, because programs have nothing else to tell them apart by.
type refusal struct{ cause *etcd.Error }

func (r refusal) Error() string { return r.cause.APIMessage }

func (r refusal) Unwrap() error { return r.cause }
