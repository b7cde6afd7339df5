//go:build cgo

package etcd

import (
	"context"
	"net"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// Only text passes through the library, so the Go error behind a failure of the network is found by its text.

var systemErrorNumber = regexp.MustCompile(`\(os error (\d+)\)`)

// Returns the error of the system that has failed a connection, or nil.
func systemError(e *Error) error {
	if e.Status != ErrConnect && e.Status != ErrIO && e.Status != ErrTLS {
		return nil
	}
	match := systemErrorNumber.FindStringSubmatch(e.Message)
	if match == nil {
		return nil
	}
	number, _ := strconv.Atoi(match[1])
	return syscall.Errno(number)
}

const (
	mostDialErrors = 64  // So many dialers can run at once.
	comparedBytes  = 400 // The library shortens a long text.
)

// These are the latest errors of a client's dialer, with the oldest first.
type dialErrors struct {
	lock   sync.Mutex
	latest []dialError
}

type dialError struct {
	text string
	err  error
}

func (d *dialErrors) recording(dial dialer) dialer {
	return func(ctx context.Context, request DialRequest) (net.Conn, bool, error) {
		conn, didTLS, err := dial(ctx, request)
		// After the end of ctx, no call reports the error.
		if err != nil && ctx.Err() == nil {
			d.add(err)
		}
		return conn, didTLS, err
	}
}

func (d *dialErrors) add(err error) {
	text := oneLine(err.Error())
	if len(text) > comparedBytes {
		text = text[:comparedBytes]
	}
	d.lock.Lock()
	defer d.lock.Unlock()
	if d.latest = append(d.latest, dialError{text, err}); len(d.latest) > mostDialErrors {
		d.latest = d.latest[1:]
	}
}

// Gives an error, and those of its endpoints, the errors of the dialer that they quote.
func (d *dialErrors) restore(err error) error {
	e, ok := err.(*Error)
	if !ok {
		return err
	}
	for _, attempt := range e.Endpoints {
		d.restore(attempt)
	}
	if e.Status == ErrConnect {
		d.lock.Lock()
		defer d.lock.Unlock()
		message, longest := oneLine(e.Message), 1
		for _, candidate := range d.latest {
			if len(candidate.text) >= longest && strings.Contains(message, ": "+candidate.text) {
				e.network, longest = candidate.err, len(candidate.text)
			}
		}
	}
	return e
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// Says whether the error of the network at any endpoint matches.
func (e *Error) hasCause(matches func(error) bool) bool {
	for _, attempt := range e.Endpoints {
		if attempt.hasCause(matches) {
			return true
		}
	}
	return e.network != nil && matches(e.network)
}

func (e *Error) isOfNetwork() bool {
	switch e.Status {
	case ErrConnect, ErrDNS, ErrIO, ErrTimeout:
		return true
	case ErrCluster:
		for _, attempt := range e.Endpoints {
			if attempt.isOfNetwork() {
				return true
			}
		}
	}
	return e.network != nil
}

// An Error itself must not be a net.Error, or programs that retry after one would also retry etcd's refusals.
type networkError struct{ cause *Error }

func (e networkError) Error() string   { return e.cause.Error() }
func (e networkError) Unwrap() error   { return e.cause }
func (e networkError) Timeout() bool   { return e.cause.Timeout() }
func (e networkError) Temporary() bool { return e.cause.Timeout() }
