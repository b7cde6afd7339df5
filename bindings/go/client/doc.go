// Package client has the API of go.etcd.io/etcd/client/v2, on top of libetcd_client. A program switches by its import line, and
// then also runs on servers that have only etcd's v3 protocol.
//
// Nothing has to be closed: a client or watcher that the program has dropped frees itself.
// The guide's page "From Go's v2 client" lists what differs from the original.
package client
