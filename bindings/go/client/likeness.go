package client

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"
	"strings"
	"unsafe"

	"example.org/etcd/etcd"
)

// A likeness is equal for the clients that may use the same connections. The zero value is that of a client that shares nothing.
type likeness struct {
	transport *http.Transport // nil if the library connects by itself
	digest    [sha256.Size]byte
}

func likenessOf(settings etcd.Config, given CancelableTransport) (like likeness) {
	// The functions that Adjust has set are each for the calls of one client.
	if settings.Log != nil || settings.Hook != nil || settings.Dialer != nil && !isSameFunction(settings.Dialer, connector{}.connect) {
		return likeness{}
	}
	// A file may change or vanish after New, so each client must read it then.
	if namesFile(settings) {
		return likeness{}
	}
	digest := sha256.New()
	if settings.Dialer != nil {
		like.transport = orDefault(given).(*http.Transport)
		// A program can change its transport between two calls of New.
		writeFields(digest, reflect.ValueOf(like.transport).Elem())
		if config := like.transport.TLSClientConfig; config != nil {
			writeFields(digest, reflect.ValueOf(config).Elem())
		}
	}
	type withSecrets etcd.Config
	// The library takes the proxy and the system's CAs from the environment.
	fmt.Fprintf(digest, "%#v %q", withSecrets(settings), os.Environ())
	digest.Sum(like.digest[:0])
	return like
}

func namesFile(settings etcd.Config) bool {
	for name := range settings.Settings {
		if strings.Contains(strings.ReplaceAll(strings.ToLower(name), "-", "_"), "_file") {
			return true
		}
	}
	return settings.CAFile != "" || settings.CertFile != "" || settings.KeyFile != ""
}

// Writes the exported fields of a struct. What a field points to may be in use, so only its address counts.
func writeFields(digest io.Writer, fields reflect.Value) {
	for _, field := range fields.Fields() {
		switch {
		case !field.CanInterface():
		case field.Kind() == reflect.Func:
			// Pointer would give the address of the code, which different closures have in common.
			fmt.Fprintln(digest, *(*unsafe.Pointer)(field.Addr().UnsafePointer()))
		default:
			// fmt follows no pointer inside an array.
			fmt.Fprintf(digest, "%#v\n", [1]any{field.Interface()})
		}
	}
}
