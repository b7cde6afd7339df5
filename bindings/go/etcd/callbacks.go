package etcd

// What C calls. In a file of their own, because a file with exported functions must not define any in C.

// #include <etcd_client.h>
import "C"

import (
	"runtime/cgo"
	"unsafe"
)

//export goFutureReady
func goFutureReady(handle C.uintptr_t) {
	ready := cgo.Handle(handle)
	ready.Value().(chan struct{}) <- struct{}{} // has room for it
	ready.Delete()
}

//export goWatchEvent
func goWatchEvent(handle C.uintptr_t, response *C.etcd_response, err *C.etcd_error) {
	watch := cgo.Handle(handle).Value().(*watch)
	if err != nil {
		watch.latest = event{err: copyError(err)}
	} else {
		watch.latest = event{response: copyResponse(response)}
	}
}

//export goReachability
func goReachability(handle C.uintptr_t, reason *C.etcd_error) {
	var err error
	if reason != nil {
		err = copyError(reason)
	}
	replaceUnread(cgo.Handle(handle).Value().(chan error), err)
}

//export goSnapshotProgress
func goSnapshotProgress(handle C.uintptr_t, received, remaining C.uint64_t) {
	replaceUnread(cgo.Handle(handle).Value().(chan snapshotProgress), snapshotProgress{int64(received), int64(received + remaining)})
}

//export goLogMessage
func goLogMessage(handle C.uintptr_t, level C.etcd_log_level, message *C.char) {
	log := cgo.Handle(handle).Value().(func(LogLevel, string))
	// In another goroutine, because a panic must not unwind through the library.
	logged := make(chan struct{})
	go func() {
		defer close(logged)
		log(LogLevel(level), C.GoString(message))
	}()
	<-logged
}

//export goBeforeCall
func goBeforeCall(thread C.uintptr_t, call *C.etcd_call) C.uintptr_t {
	return C.uintptr_t(beforeCall(thread, call))
}

//export goAfterCall
func goAfterCall(handle C.uintptr_t, call *C.etcd_call) {
	hooked := cgo.Handle(handle)
	defer hooked.Delete()
	hooked.Value().(*hookedCall).end(call)
}

//export goDial
func goDial(handle C.uintptr_t, context *C.etcd_context, host *C.char, port C.int32_t, tls C.bool, protocol *C.char,
	didTLS *C.bool, message *C.char, messageSize C.size_t) C.int64_t {
	request := newDialRequest(C.GoString(host), int(port), bool(tls), C.GoString(protocol))
	socket, secured, err := cgo.Handle(handle).Value().(dialer).socket(context, request)
	if err != nil {
		text := unsafe.Slice((*byte)(unsafe.Pointer(message)), messageSize)
		text[copy(text[:len(text)-1], err.Error())] = 0
		return -1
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
