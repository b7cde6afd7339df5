package etcd

import "fmt"

// Code is etcd's own error code. It is an error itself, so that errors.Is(err, etcd.KeyNotFound) asks for it. Codes that
// have no name here are passed on as they are.
type Code int32

func (c Code) Error() string { return fmt.Sprintf("etcd's error code %d", int32(c)) }
