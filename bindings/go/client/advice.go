package client

import (
	"strings"

	"example.org/etcd/etcd"
)

// Programs compare an Error with ==, and write one without the names of its fields, so it cannot get another field.
// Where etcd's words alone do not help, Cause therefore carries the library's message and the outcome.

const beforeOutcome = "; outcome: "

func errorFrom(failure *etcd.Error) Error {
	e := Error{Code: int(failure.Code), Message: failure.APIMessage, Cause: failure.Cause, Index: failure.Index}
	// Over v2, a lack of rights keeps the text that the original has.
	if e.Code == 0 || e.Code == ErrorCodeUnauthorized && failure.GRPCCode != 0 {
		if e.Cause != "" {
			e.Cause += ": "
		}
		e.Cause += failure.Message + beforeOutcome + failure.Outcome.String()
	}
	return e
}

// As lets errors.As find an *etcd.Error with the Outcome, if Code is 0, or is ErrorCodeUnauthorized over v3.
func (e Error) As(target any) bool {
	found, ok := target.(**etcd.Error)
	if !ok || e.Code != 0 && e.Code != ErrorCodeUnauthorized {
		return false
	}
	for _, outcome := range []etcd.Outcome{etcd.NotApplied, etcd.MaybeApplied, etcd.Applied} {
		if message := strings.TrimSuffix(e.Cause, beforeOutcome+outcome.String()); message != e.Cause {
			*found = &etcd.Error{
				Status: etcd.ErrAPI, Message: message, Outcome: outcome, Code: etcd.Code(e.Code), APIMessage: e.Message, Index: e.Index,
			}
			return true
		}
	}
	return false
}
