package client

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
	"example.org/etcd/etcdtest"
)

func wantValue(t *testing.T, c Client, want string) {
	t.Helper()
	response, err := NewKeysAPI(c).Get(testContext(t), "/key", nil)
	check(t, err)
	if response.Node.Value != want {
		t.Errorf("got %q, want %q", response.Node.Value, want)
	}
}

func startWithKey(t *testing.T) string {
	endpoint := etcdtest.Start(t).Endpoint()
	set(t, keysAt(t, endpoint, 3), "/key")
	return endpoint
}

func TestEqualClientsShareConnections(t *testing.T) {
	for _, endpoint := range []string{serveValue(t, "value"), startWithKey(t)} {
		for _, transport := range []CancelableTransport{nil, &http.Transport{TLSClientConfig: &tls.Config{Time: time.Now}}} {
			f := startFront(t, endpoint)
			for range 40 {
				wantValue(t, clientWith(t, Config{Endpoints: []string{f.url}, Transport: transport}), "value")
			}
			if count := f.accepted.Load(); count > 30 {
				t.Errorf("40 clients have made %d connections", count)
			}
		}
	}
}

func TestClientsThatDifferShareNothing(t *testing.T) {
	f := startFront(t, serveValue(t, "value"))
	transport, headers := &http.Transport{TLSClientConfig: &tls.Config{}}, map[string]string{}
	config := Config{Endpoints: []string{f.url}, Transport: transport, Username: "ann"}
	config.Adjust = func(settings *etcd.Config) { settings.Headers = headers }
	changeDialer := func() { transport.DialContext = new(net.Dialer).DialContext }
	for i, change := range []func(){
		changeDialer,
		changeDialer,
		func() { config.Password = "one" },
		func() { config.Password = "two" },
		func() { headers["team"] = "blue" },
		func() { transport.TLSClientConfig.ServerName = "other" },
		func() { config.Transport = transport.Clone() },
	} {
		before := f.accepted.Load()
		change()
		if wantValue(t, clientWith(t, config), "value"); f.accepted.Load() == before {
			t.Errorf("change %d is ignored", i)
		}
	}
}

func TestEndpointsStayEachClientsOwn(t *testing.T) {
	other := etcdtest.Start(t).Endpoint()
	config := Config{Endpoints: []string{startFront(t, startWithKey(t)).url}}
	check(t, clientWith(t, config).SetEndpoints([]string{other}))
	moved, synced, unchanged := clientWith(t, config), clientWith(t, config), clientWith(t, config)
	check(t, moved.SetEndpoints([]string{other}))
	check(t, synced.Sync(testContext(t)))
	if _, err := NewKeysAPI(moved).Get(testContext(t), "/key", nil); !IsKeyNotFound(err) || len(synced.Endpoints()) != 2 {
		t.Errorf("got %v and %v", err, synced.Endpoints())
	}
	for _, c := range []Client{unchanged, clientWith(t, config)} {
		if wantValue(t, c, "value"); strings.Join(c.Endpoints(), ",") != config.Endpoints[0] {
			t.Error("the endpoints are", c.Endpoints())
		}
	}
}

func TestAWatchFollowsTheEndpointsOfAClientThatShared(t *testing.T) {
	endpoint := etcdtest.Start(t).Endpoint()
	f := startFront(t, endpoint)
	config := Config{Endpoints: []string{f.url}}
	c, _ := clientWith(t, config), clientWith(t, config)
	keys := NewKeysAPI(c)
	w := keys.Watcher("/key", &WatcherOptions{AfterIndex: set(t, keys, "/key") - 1})
	_, err := w.Next(testContext(t))
	check(t, err)
	check(t, c.SetEndpoints([]string{endpoint}))
	f.turnTo("")
	set(t, keys, "/key")
	_, err = w.Next(testContext(t))
	check(t, err)
}

func TestTheProtocolStaysEachClientsOwn(t *testing.T) {
	overV2, overV3 := serveValue(t, "v2"), startWithKey(t)
	f := startFront(t, overV2)
	config := Config{Endpoints: []string{f.url}}
	first, unused := clientWith(t, config), clientWith(t, config)
	wantValue(t, first, "v2")
	f.turnTo(overV3)
	wantValue(t, clientWith(t, config), "value")
	wantValue(t, unused, "value")
	check(t, first.SetEndpoints([]string{overV3}))
	if _, err := NewKeysAPI(first).Get(testContext(t), "/key", nil); err != ErrInvalidJSON {
		t.Error("the client of v2 got", err)
	}
	f.turnTo(overV2)
	wantValue(t, clientWith(t, config), "v2")
}

func TestANewClientAcceptsANewClusterAtTheSameAddress(t *testing.T) {
	f := startFront(t, "")
	for range 2 {
		f.turnTo(startWithKey(t))
		c := clientWith(t, Config{Endpoints: []string{f.url}})
		wantValue(t, c, "value")
		_, err := NewKeysAPI(c).Set(testContext(t), "/key", "new", &SetOptions{TTL: time.Hour})
		check(t, err)
	}
}

func TestAProbeWithoutAnAnswerDoesNotUseUpTheCall(t *testing.T) {
	target := serveValue(t, "value")
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if strings.HasSuffix(request.URL.Path, "/_protocol") {
			<-request.Context().Done()
		}
		http.Redirect(response, request, target+request.URL.Path, http.StatusTemporaryRedirect)
	}))
	defer server.Close()
	defer server.CloseClientConnections()
	for range 2 {
		wantValue(t, clientWith(t, Config{Endpoints: []string{server.URL}}), "value")
	}
}

func TestEachClientReadsItsTLSFilesInNew(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	file := filepath.Join(t.TempDir(), "ca.pem")
	for _, adjust := range []func(*etcd.Config){
		func(settings *etcd.Config) { settings.CAFile = file },
		func(settings *etcd.Config) { settings.Settings = etcd.Settings{"CA-File": file} },
	} {
		check(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
		config := Config{Endpoints: []string{server.URL}, Adjust: adjust}
		c, _ := clientWith(t, config), clientWith(t, config)
		check(t, os.WriteFile(file, []byte("damaged"), 0o600))
		if _, err := New(config); err == nil {
			t.Error("a new client has not read the file")
		}
		check(t, os.Remove(file))
		if err := c.SetEndpoints(config.Endpoints); err != nil {
			t.Error(err)
		}
	}
}

func TestAWatcherOfAClientThatSharesBeginsBeforeItConnects(t *testing.T) {
	ctx, endpoint := testContext(t), startWithKey(t)
	writer := keysAt(t, endpoint, 3)
	var isWatching atomic.Bool
	transport := &http.Transport{DialContext: func(_ context.Context, network, address string) (net.Conn, error) {
		if isWatching.Load() {
			writer.Set(ctx, "/key", "new", nil)
		}
		return net.Dial(network, address)
	}}
	adjust := func(settings *etcd.Config) { settings.Protocol, settings.ConnectTimeout = 3, time.Minute }
	config := Config{Endpoints: []string{endpoint}, Transport: transport, Adjust: adjust}
	c, _ := clientWith(t, config), clientWith(t, config)
	wantValue(t, c, "value")
	isWatching.Store(true)
	_, err := NewKeysAPI(c).Watcher("/key", nil).Next(ctx)
	check(t, err)
}

func TestAClientThatSharedWatchesAndReadsOnOneMember(t *testing.T) {
	// Each server gives its own value, both in events and to a get.
	config := Config{Endpoints: []string{serveMember(t, "a"), serveMember(t, "b"), serveMember(t, "c")}}
	config.Adjust = func(settings *etcd.Config) { settings.Protocol = 2 }
	clientWith(t, config)
	for range 20 {
		c := clientWith(t, config)
		before, err := NewKeysAPI(c).Get(testContext(t), "/key", nil)
		check(t, err)
		event, err := NewKeysAPI(c).Watcher("/key", &WatcherOptions{AfterIndex: 1}).Next(testContext(t))
		check(t, err)
		wantValue(t, c, event.Node.Value)
		if event.Node.Value != before.Node.Value {
			t.Fatalf("the client has moved from %s to %s", before.Node.Value, event.Node.Value)
		}
	}
}

func TestALaterWatcherAlsoBeginsBeforeItsClientConnects(t *testing.T) {
	ctx, endpoint := testContext(t), startWithKey(t)
	var isWatching atomic.Bool
	dialing, release := make(chan struct{}, 100), make(chan struct{})
	transport := &http.Transport{DialContext: func(_ context.Context, network, address string) (net.Conn, error) {
		if isWatching.Load() {
			dialing <- struct{}{}
			<-release
		}
		return net.Dial(network, address)
	}}
	adjust := func(settings *etcd.Config) { settings.Protocol, settings.ConnectTimeout = 3, time.Minute }
	config := Config{Endpoints: []string{endpoint}, Transport: transport, Adjust: adjust}
	c, other := clientWith(t, config), clientWith(t, config)
	wantValue(t, c, "value")
	isWatching.Store(true)
	go NewKeysAPI(c).Watcher("/other", nil).Next(ctx)
	<-dialing
	// Only the end of its first Next shows that the watcher has begun.
	w := NewKeysAPI(c).Watcher("/key", nil)
	brief, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	w.Next(brief)
	set(t, NewKeysAPI(other), "/key")
	close(release)
	_, err := w.Next(ctx)
	check(t, err)
}

// Go cannot make the library panic, but a closed client refuses every call just as a poisoned one does.
func TestANewClientDoesNotJoinAnUnusableGroup(t *testing.T) {
	config := Config{Endpoints: []string{startWithKey(t)}}
	broken := clientWith(t, config)
	wantValue(t, broken, "value")
	check(t, broken.cluster().current().Close())
	first, second := clientWith(t, config), clientWith(t, config)
	wantValue(t, first, "value")
	if first.cluster().current() != second.cluster().current() {
		t.Error("the new clients do not share")
	}
}
