package client

import (
	"fmt"
	"os"
	"sync/atomic"

	"example.org/etcd/etcd"
)

var debugging atomic.Bool

// EnablecURLDebug writes the library's debug log to standard error. A client that exists already logs only its calls about keys.
// Over v2, it shows each request as a cURL command, with its value and without credentials.
func EnablecURLDebug() { debugging.Store(true) }

// DisablecURLDebug silences all clients again.
func DisablecURLDebug() { debugging.Store(false) }

func printDebug(_ etcd.LogLevel, message string) {
	if debugging.Load() {
		fmt.Fprintln(os.Stderr, message)
	}
}
