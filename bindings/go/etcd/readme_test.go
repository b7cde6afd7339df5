//go:build unix

package etcd_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"example.org/etcd/etcd"
	"example.org/etcd/etcdtest"
)

// Starts the program of README.md that has this text, and returns the lines that it prints.
func startReadmeProgram(t *testing.T, text, endpoint string) (out, errors <-chan string) {
	source, program := filepath.Join(t.TempDir(), "main.go"), filepath.Join(t.TempDir(), "program")
	for block := range strings.SplitSeq(string(try(os.ReadFile("../README.md")).ok(t)), "```") {
		if strings.HasPrefix(block, "go\n") && strings.Contains(block, text) {
			wantError(t, os.WriteFile(source, []byte(strings.ReplaceAll(block[len("go"):], "http://127.0.0.1:2379", endpoint)), 0o600), nil)
		}
	}
	// go test puts its own Go first in PATH.
	if output, err := exec.Command("go", "build", "-ldflags=-w", "-o", program, source).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	command := exec.Command(program)
	out, errors = linesOf(try(command.StdoutPipe()).ok(t)), linesOf(try(command.StderrPipe()).ok(t))
	wantError(t, command.Start(), nil)
	t.Cleanup(func() {
		command.Process.Kill()
		command.Wait()
	})
	return out, errors
}

func linesOf(reader io.Reader) <-chan string {
	lines := make(chan string, 1000)
	go func() {
		defer close(lines)
		for scanner := bufio.NewScanner(reader); scanner.Scan(); {
			lines <- scanner.Text()
		}
	}()
	return lines
}

func TestTheReloadLoopOfTheReadmeOutlastsARefusal(t *testing.T) {
	if _, err := os.Stat("client.go"); err != nil {
		t.Skip("the tests run outside the source tree")
	}
	server := etcdtest.Start(t)
	out, errors := startReadmeProgram(t, "mirror.Changed", server.Endpoint())
	wantEqual(t, receive(t, out), `0 settings, level ""`)

	ctx := testContext(t)
	root := clientWith(t, etcd.Config{Endpoints: []string{server.Endpoint()}, Protocol: 3, WaitForReady: true})
	wantError(t, root.UserAdd(ctx, "root", "secret"), nil)
	wantError(t, root.AuthEnable(ctx), nil)
	server.Restart(t) // etcd checks only a new watch
	t.Log(receive(t, errors))

	wantError(t, root.SetCredentials("root", "secret"), nil)
	try(root.KV().Put(ctx, "config/level", "debug")).ok(t)
	wantError(t, root.AuthDisable(ctx), nil)
	wantEqual(t, receive(t, out), `1 settings, level "debug"`)
	if len(errors) > 50 {
		t.Errorf("the loop has spun: %d errors", len(errors))
	}
}
