package etcd

// #cgo pkg-config: etcd_client
import "C"
