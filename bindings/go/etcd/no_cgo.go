//go:build !cgo

package etcd

// Go has no #error, so an undefined name carries the message. Go turns cgo off when it cross-compiles or finds no C compiler.
var _ = this_package_needs_cgo__install_a_C_compiler_and_set_CGO_ENABLED_to_1
