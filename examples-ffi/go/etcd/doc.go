// Package etcd is libetcd_client for Go: the keys, members and watches of an etcd cluster.
//
// A call ends with its context.Context: the deadline is the library's too, so that it can ask another endpoint in time, and a
// cancellation reaches it at once. A context without a deadline sets no limit. Errors are *Error, and work with errors.Is for
// a Status, for a Code and for context.Canceled and context.DeadlineExceeded.
//
// A goroutine that waits takes no thread: calls are futures of the library, which one goroutine resolves, woken by Go's own
// poller. (On Windows, each client and each watcher takes one thread.) No thread of the library ever calls Go.
package etcd
