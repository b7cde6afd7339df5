package client

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCURLDebug(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	check(t, err)
	defer file.Close()
	defer func(usual *os.File) { os.Stderr = usual }(os.Stderr)
	os.Stderr = file

	earlier := keysAt(t, server.URL, 2)
	EnablecURLDebug()
	keys := keysAt(t, server.URL, 2)
	earlier.Get(testContext(t), "/shown", nil)
	keys.Get(testContext(t), "/shown", nil)
	DisablecURLDebug()
	keys.Get(testContext(t), "/silent", nil)

	written, err := os.ReadFile(file.Name())
	check(t, err)
	if text := string(written); strings.Count(text, "/v2/keys/shown?") != 2 || strings.Contains(text, "/silent") {
		t.Errorf("the log is %q", text)
	}
}
