package etcd

// With the tag nopkgconfig, CGO_CPPFLAGS and CGO_LDFLAGS say where the header and the library are. Windows rarely has pkg-config.

// #cgo !nopkgconfig pkg-config: etcd_client
// #cgo nopkgconfig LDFLAGS: -letcd_client
import "C"
