package etcdtest_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
	"example.org/etcd/etcdtest"
)

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantKeys(t *testing.T, client *etcd.Client, want int64) {
	t.Helper()
	all, err := client.KV().Get(testContext(t), "", etcd.WithPrefix())
	check(t, err)
	if all.Count != want {
		t.Fatalf("got %v, want %d keys", all.Kvs, want)
	}
}

func isListening(endpoint string) bool {
	connection, err := net.Dial("tcp", strings.TrimPrefix(endpoint, "http://"))
	if err == nil {
		connection.Close()
	}
	return err == nil
}

// Makes a shell script the only etcd.
func fakeEtcd(t *testing.T, script string) {
	if runtime.GOOS == "windows" {
		t.Skip("it needs a shell")
	}
	folder := t.TempDir()
	check(t, os.WriteFile(filepath.Join(folder, "etcd"), []byte("#!/bin/sh\n"+script), 0o700))
	t.Setenv("PATH", folder)
}

func wantEmpty(t *testing.T, folder string) {
	t.Helper()
	if left, err := os.ReadDir(folder); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestEveryTestHasAnEmptyNamespace(t *testing.T) {
	server := etcdtest.Start(t)
	for range 12 { // the tenth must not be inside the first
		t.Run("same name", func(t *testing.T) {
			t.Parallel()
			client, ctx := server.Client(t), testContext(t)
			wantKeys(t, client, 0)
			_, err := client.KV().Put(ctx, "a", "1")
			check(t, err)
			_, err = client.Keys().Create(ctx, "/b", "2")
			check(t, err)
			wantKeys(t, server.Client(t), 2)
		})
	}
}

func TestAServerKeepsItsDataThroughAnOutage(t *testing.T) {
	server := etcdtest.Start(t)
	client, ctx := server.Client(t), testContext(t)
	_, err := client.KV().Put(ctx, "a", "1")
	check(t, err)
	server.Stop(t)
	if _, err := client.KV().Get(ctx, "a"); !errors.Is(err, etcd.ErrCluster) {
		t.Fatalf("a get from a stopped server: %v", err)
	}
	server.Restart(t)
	wantKeys(t, client, 1)

	t.Run("a test that leaves it stopped", func(t *testing.T) { server.Stop(t) })
	wantKeys(t, client, 1)

	check(t, client.UserAdd(ctx, "root", "secret"))
	check(t, client.AuthEnable(ctx))
	server.Restart(t)
	check(t, client.SetCredentials("root", "secret"))
	wantKeys(t, client, 1)
}

func TestNothingOutlivesTheTest(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("TMPDIR", folder)
	t.Setenv("ETCD_NAME", "etcd refuses this beside its flag")
	var endpoint string
	var client *etcd.Client
	t.Run("user", func(t *testing.T) {
		server := etcdtest.Start(t)
		endpoint, client = server.Endpoint(), server.Client(t)
	})
	if _, err := client.KV().Get(testContext(t), "a"); !errors.Is(err, etcd.ErrClosed) {
		t.Errorf("the client is open: %v", err)
	}
	if isListening(endpoint) {
		t.Error("the server is running")
	}
	wantEmpty(t, folder)
}

func TestTheServerEndsWithAKilledTest(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can do that")
	}
	if os.Getenv("IS_KILLED_TEST") != "" {
		fmt.Println(etcdtest.Start(t).Endpoint())
		io.Copy(io.Discard, os.Stdin)
		return
	}
	child := exec.Command(os.Args[0], "-test.run", t.Name())
	child.Env = append(os.Environ(), "IS_KILLED_TEST=1", "TMPDIR="+t.TempDir())
	_, err := child.StdinPipe()
	check(t, err)
	output, err := child.StdoutPipe()
	check(t, err)
	check(t, child.Start())
	line, _ := bufio.NewReader(output).ReadString('\n')
	endpoint := strings.TrimSpace(line)
	wasListening := isListening(endpoint)
	child.Process.Kill()
	child.Wait()
	if !wasListening {
		t.Fatalf("the child has no server: %q", line)
	}
	for ctx := testContext(t); isListening(endpoint); time.Sleep(5 * time.Millisecond) {
		check(t, ctx.Err())
	}
}

func TestWithoutEtcdItSaysHowToGetOne(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := etcdtest.New(); !errors.Is(err, exec.ErrNotFound) || !strings.Contains(err.Error(), "apt-get install etcd-server") {
		t.Error(err)
	}
}

func TestAFailedStartShowsTheLog(t *testing.T) {
	fakeEtcd(t, "echo the disk is full >&2")
	folder := t.TempDir()
	t.Setenv("TMPDIR", folder)
	if _, err := etcdtest.New(); err == nil || !strings.Contains(err.Error(), "it has exited. Its log:\nthe disk is full") {
		t.Error(err)
	}
	wantEmpty(t, folder)
}

func TestATakenPortIsReplaced(t *testing.T) {
	program, err := exec.LookPath("etcd")
	check(t, err)
	fakeEtcd(t, fmt.Sprintf(`[ ! -e "$0.ran" ] || exec '%s' "$@"; : >"$0.ran"; echo 'bind: address already in use'`, program))
	wantKeys(t, etcdtest.Start(t).Client(t), 0)
}
