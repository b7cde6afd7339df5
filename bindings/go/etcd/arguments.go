package etcd

// #include <etcd_client.h>
// #include <stdlib.h>
import "C"

import (
	"strings"
	"time"
	"unsafe"
)

// The copies of a call's strings in C's memory, which are freed together, and what was wrong with one of them.
type arguments struct {
	copies []unsafe.Pointer
	frees  []func() // of lists and options
	err    error
}

func (a *arguments) free() {
	for _, pointer := range a.copies {
		C.free(pointer)
	}
	for _, free := range a.frees {
		free()
	}
}

func (a *arguments) copy(text string) *C.char {
	c := C.CString(text)
	a.copies = append(a.copies, unsafe.Pointer(c))
	return c
}

// A text that ends at its NUL, so that one inside would cut it.
func (a *arguments) text(name, text string) *C.char {
	if strings.IndexByte(text, 0) >= 0 {
		a.refuse(name + ": has a NUL in it")
	}
	return a.copy(text)
}

// As text, with nil for the empty one.
func (a *arguments) optional(name, text string) *C.char {
	if text == "" {
		return nil
	}
	return a.text(name, text)
}

// Any bytes; their length goes beside them.
func (a *arguments) bytes(text string) (*C.char, C.size_t) {
	return a.copy(text), C.size_t(len(text))
}

func (a *arguments) list(name string, texts []string) *C.etcd_strings {
	list := C.etcd_strings_new()
	a.frees = append(a.frees, func() { C.etcd_strings_free(list) })
	for _, text := range texts {
		if status := Status(C.etcd_strings_add(list, a.text(name, text))); status != 0 && a.err == nil {
			a.err = &Error{Status: status, Message: name + ": " + status.Error()}
		}
	}
	return list
}

// Only the first refusal is reported.
func (a *arguments) refuse(message string) {
	if a.err == nil {
		a.err = &Error{Status: ErrInvalidArgument, Message: message}
	}
}

// Like copy, for a pointer that goes straight to a C function with its length. The library keeps no pointer after a call.
func borrow(text string) *C.char {
	if text == "" {
		return nil
	}
	return (*C.char)(unsafe.Pointer(unsafe.StringData(text)))
}

func size(text string) C.size_t { return C.size_t(len(text)) }

func duration(ms C.int64_t) time.Duration { return time.Duration(ms) * time.Millisecond }

// Unlike C.GoBytes, it is not limited to 2 GiB.
func goBytes(data *C.char, length C.size_t) []byte {
	return append([]byte{}, unsafe.Slice((*byte)(unsafe.Pointer(data)), length)...)
}

// Whole milliseconds, rounded up: nothing ends sooner than it was asked for.
func milliseconds(d time.Duration) C.int64_t {
	whole := d / time.Millisecond
	if d%time.Millisecond > 0 {
		whole++ // not before the division, where the longest durations would overflow
	}
	return C.int64_t(whole)
}

func flag(on bool) C.int {
	if on {
		return 1
	}
	return 0
}

func goStrings(list *C.etcd_strings) []string {
	texts := make([]string, C.etcd_strings_len(list))
	for i := range texts {
		texts[i] = C.GoString(C.etcd_strings_get(list, C.size_t(i)))
	}
	return texts
}
