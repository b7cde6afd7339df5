// Package etcd is libetcd_client for Go. Client.KV is the v3 API; see also Client.WithLock, Client.Mirror and
// Client.Register. Client.Keys is the keys API, which has the directories of etcd v2; the client's own Get, Set, Delete and Watch
// are the same calls. The package etcdtest starts an etcd for your tests.
//
// A call ends with its context.Context: the deadline is the library's too, so that it can ask another endpoint in time, and a
// cancellation reaches it at once. A context without a deadline sets no limit. Errors are *Error, and work with errors.Is for
// a Status, for a Code and for context.Canceled and context.DeadlineExceeded.
//
// A goroutine that waits takes no thread: calls are futures of the library, which one goroutine resolves, woken by Go's own
// poller. (On Windows, each client takes one thread.) The exceptions are one request for each client, snapshots and lookups
// in DNS. The library's background thread runs no code of the program.
package etcd
