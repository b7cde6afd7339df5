package etcd_test

import (
	"fmt"
	"os"
	"testing"
)

// What the process has in memory, Go's heap and that of C.
func residentBytes(t *testing.T) int {
	t.Helper()
	var size, resident int
	text, err := os.ReadFile("/proc/self/statm")
	if err == nil {
		_, err = fmt.Sscan(string(text), &size, &resident)
	}
	if err != nil {
		t.Skip("no /proc/self/statm here: ", err)
	}
	return resident * os.Getpagesize()
}
