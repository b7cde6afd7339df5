package switching

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

func TestConstants(t *testing.T) {
	equal(t, []int{
		client.ErrorCodeKeyNotFound, client.ErrorCodeTestFailed, client.ErrorCodeNotFile, client.ErrorCodeNotDir, client.ErrorCodeNodeExist,
		client.ErrorCodeRootROnly, client.ErrorCodeDirNotEmpty, client.ErrorCodeUnauthorized, client.ErrorCodePrevValueRequired,
		client.ErrorCodeTTLNaN, client.ErrorCodeIndexNaN, client.ErrorCodeInvalidField, client.ErrorCodeInvalidForm,
		client.ErrorCodeRaftInternal, client.ErrorCodeLeaderElect, client.ErrorCodeWatcherCleared, client.ErrorCodeEventIndexCleared,
	}, []int{100, 101, 102, 104, 105, 107, 108, 110, 201, 202, 203, 209, 210, 300, 301, 400, 401})
}

func TestNoEndpoints(t *testing.T) {
	c, err := client.New(client.Config{})
	equal(t, c == nil && err == client.ErrNoEndpoints, true)
	endpoint := "http://" + freeAddress()
	c = clientAt(t, endpoint)
	equal(t, c.SetEndpoints(nil), client.ErrNoEndpoints)
	equal(t, c.SetEndpoints([]string{freeAddress()}) != nil, true)
	equal(t, c.Endpoints(), []string{endpoint})
}

func TestASilentServer(t *testing.T) {
	canceled, cancel := context.WithCancel(context.Background())
	defer cancel()
	endpoint := "http://" + listen(t, func(conn net.Conn) {
		cancel()
		io.Copy(io.Discard, conn)
	})
	keys := keysAt(t, endpoint)
	equal(t, errorOf(keys.Get(canceled, "/a", nil)), context.Canceled)
	brief := within(t, 50*time.Millisecond)
	equal(t, errorOf(keys.Set(brief, "/a", "1", nil)), context.DeadlineExceeded)
	equal(t, brief.Err(), context.DeadlineExceeded)

	keys = client.NewKeysAPI(newClient(t, client.Config{Endpoints: []string{endpoint}, HeaderTimeoutPerRequest: 50 * time.Millisecond}))
	equal(t, show(keys.Get(within(t, 10*time.Second), "/a", nil)), "cluster error")
}

func TestServersThatAreNotEtcd(t *testing.T) {
	ctx := within(t, patience)
	equal(t, errorOf(keysAt(t, serve(t, answer(200, "<html>"))).Get(ctx, "/a", nil)), client.ErrInvalidJSON)
	equal(t, errorOf(keysAt(t, serve(t, http.NotFound)).Get(ctx, "/a", nil)), client.ErrInvalidJSON)
	equal(t, errorOf(keysAt(t, serve(t, answer(200, ""))).Get(ctx, "/a", nil)), either(ours, client.ErrInvalidJSON, client.ErrEmptyBody))
	equal(t, show(keysAt(t, serve(t, answer(502, "<html>"))).Get(ctx, "/a", nil)), "cluster error")
}

func TestWhichCallsHaveAClusterError(t *testing.T) {
	ctx, c := within(t, patience), clientAt(t, "http://"+freeAddress())
	keys := client.NewKeysAPI(c)
	for _, err := range []error{errorOf(keys.Update(ctx, "/a", "1")), c.Sync(ctx), c.AutoSync(ctx, time.Hour), client.NewAuthAPI(c).Enable(ctx)} {
		equal(t, show(nil, err), "cluster error")
	}
	for _, err := range []error{errorOf(keys.Create(ctx, "/a", "1")), errorOf(keys.Delete(ctx, "/a", nil))} {
		equal(t, strings.Contains(strings.ToLower(show(nil, err)), "connection refused"), true)
	}
	all := &client.ClusterError{Errors: []error{io.EOF, io.EOF}}
	equal(t, all.Detail(), "error #0: EOF\nerror #1: EOF\n")
	equal(t, all.Error(), "client: etcd cluster is unavailable or misconfigured; error #0: EOF\n; error #1: EOF\n")
}

func TestTheLimitOfRedirects(t *testing.T) {
	var deepest atomic.Int32
	endpoint := serve(t, func(w http.ResponseWriter, r *http.Request) {
		depth, _ := strconv.Atoi(r.URL.Path[1:])
		if int32(depth) > deepest.Load() {
			deepest.Store(int32(depth))
		}
		http.Redirect(w, r, fmt.Sprint("http://", r.Host, "/", depth+1), http.StatusTemporaryRedirect)
	})
	own := errors.New("enough")
	for _, limit := range []int{0, 2, 10} {
		config := client.Config{Endpoints: []string{endpoint}}
		if limit != 10 {
			config.CheckRedirect = func(via int) error { return either(via > limit, own, nil) }
		}
		_, err := client.NewKeysAPI(newClient(t, config)).Get(within(t, patience), "/a", nil)
		all, ok := err.(*client.ClusterError)
		if !ok {
			t.Fatal(err)
		}
		equal(t, all.Errors, []error{either(limit == 10, client.ErrTooManyRedirects, own)})
		equal(t, int(deepest.Load()), limit)
	}
}
