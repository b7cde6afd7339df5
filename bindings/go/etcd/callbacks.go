package etcd

// What C calls, through trampolines.go. In a file of their own, because a file with exported functions must not define any in C.

// #include <etcd_client.h>
import "C"

import (
	"runtime/cgo"
	"unsafe"
)

//export goEnded
func goEnded(handle C.uintptr_t) { cgo.Handle(handle).Value().(func())() }

//export goReachability
func goReachability(handle C.uintptr_t, reason *C.etcd_error) {
	var err error
	if reason != nil {
		err = copyError(reason)
	}
	cgo.Handle(handle).Value().(func(error))(err)
}

//export goSnapshotProgress
func goSnapshotProgress(handle C.uintptr_t, received, remaining C.uint64_t) {
	cgo.Handle(handle).Value().(func(snapshotProgress))(snapshotProgress{int64(received), int64(received + remaining)})
}

//export goLogMessage
func goLogMessage(handle C.uintptr_t, level C.etcd_log_level, message *C.char) {
	cgo.Handle(handle).Value().(func(LogLevel, string))(LogLevel(level), C.GoString(message))
}

//export goDial
func goDial(handle C.uintptr_t, context *C.etcd_context, host *C.char, port C.int32_t, tls C.bool, protocol *C.char,
	didTLS *C.bool, message *C.char, messageSize C.size_t) C.int64_t {
	request := newDialRequest(C.GoString(host), int(port), bool(tls), C.GoString(protocol))
	dialing := cgo.Handle(handle).Value().(dialing)
	socket, secured, err := dialing.dial.socket(context, request)
	if err != nil {
		text := unsafe.Slice((*byte)(unsafe.Pointer(message)), messageSize)
		text[copy(text[:len(text)-1], err.Error())] = 0
		return C.int64_t(dialing.errors.add(err))
	}
	*didTLS = C.bool(secured)
	return C.int64_t(socket)
}

//export goDeleteHandle
func goDeleteHandle(handle C.uintptr_t) { cgo.Handle(handle).Delete() }

// Sends without waiting, on a channel with a capacity of one and no other sender.
func replaceUnread[T any](channel chan T, value T) {
	select {
	case <-channel:
	default:
	}
	channel <- value
}
