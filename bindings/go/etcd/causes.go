//go:build cgo

package etcd

import (
	"math"
	"slices"
	"sync"
)

const mostDialErrors = 256

// These are the latest errors of a client's dialer, with the oldest first. A Go error cannot pass through the library, so a
// negative number stands for it there.
type dialErrors struct {
	lock   sync.Mutex
	count  int32
	latest []dialError
}

type dialError struct {
	code int32
	text string
	err  error
}

// Returns the number that stands for err. An error that repeats keeps its number, or else the dials of many goroutines would push
// out an error before its call has ended.
func (d *dialErrors) add(err error) int32 {
	added := dialError{text: err.Error(), err: err}
	d.lock.Lock()
	defer d.lock.Unlock()
	for i, known := range d.latest {
		if known.text == added.text {
			added.code = known.code
			d.latest = slices.Delete(d.latest, i, i+1)
			break
		}
	}
	if added.code == 0 {
		d.count = d.count%math.MaxInt32 + 1
		added.code = -d.count
	}
	if d.latest = append(d.latest, added); len(d.latest) > mostDialErrors {
		d.latest = d.latest[1:]
	}
	return added.code
}

// Returns the error for which a number stands, or nil if it is too old.
func (d *dialErrors) find(code int32) error {
	d.lock.Lock()
	defer d.lock.Unlock()
	for _, known := range d.latest {
		if known.code == code {
			return known.err
		}
	}
	return nil
}

// Gives an error, and those of its endpoints, the errors of the dialer whose numbers they have.
func (d *dialErrors) restore(err error) error {
	e, ok := err.(*Error)
	if !ok {
		return err
	}
	for _, attempt := range e.Endpoints {
		d.restore(attempt)
	}
	if e.systemCode < 0 {
		e.network = d.find(e.systemCode)
	}
	return e
}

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
