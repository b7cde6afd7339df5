package client

import (
	"fmt"
	"os"
	"sync/atomic"

	"example.org/etcd/etcd"
)

var debugging atomic.Bool

// EnablecURLDebug makes the clients that are created from now on write the library's debug log to standard error.
// Over v2, it shows each request as a cURL command, with its value and without credentials.
func EnablecURLDebug() { debugging.Store(true) }

// DisablecURLDebug silences all clients again.
func DisablecURLDebug() { debugging.Store(false) }

func printDebug(_ etcd.LogLevel, message string) {
	if debugging.Load() {
		fmt.Fprintln(os.Stderr, message)
	}
}
