package etcd_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"example.org/etcd/etcd"
)

func TestV3ResponsesArePrintedAsText(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	revision := try(client.KV().Put(ctx, "a", "b\xff")).ok(t).Revision
	got := try(client.KV().Get(ctx, "a")).ok(t)
	item := fmt.Sprintf(`"a"="b\xff" (version 1, created %d, modified %[1]d)`, revision)
	wantEqual(t, fmt.Sprint(got.Kvs[0]), item)
	wantEqual(t, fmt.Sprint(got), fmt.Sprintf("{revision %d, count 1, [%s]}", got.Revision, item))
	wantEqual(t, fmt.Sprint(etcd.KVResponse{Revision: 7, Responses: []*etcd.KVResponse{got}}),
		fmt.Sprintf("{revision 7, succeeded false, [%v]}", got))

	leased := &etcd.KeyValue{Key: []byte("a"), ModRevision: 3, Lease: 255}
	wantEqual(t, fmt.Sprint([]*etcd.KVEvent{{Type: etcd.EventTypePut, Kv: leased}, {Type: etcd.EventTypeDelete, Kv: leased}, {}}),
		`[PUT "a"="" (version 0, created 0, modified 3, lease ff) DELETE "a" (modified 3) PUT <nil>]`)
	wantEqual(t, fmt.Sprint(&etcd.Node{Key: "/d", Dir: true, Nodes: []*etcd.Node{{Key: "/d/a", Value: "1"}}}),
		`"/d" ["/d/a"="1" (created 0, modified 0)]`)
}

func TestAConfigIsPrintedWithoutSecrets(t *testing.T) {
	config := etcd.Config{
		Endpoints: []string{"https://bob:hush@a:1", "bob:hu://s@h@b:1", "c:1"}, Username: "bob", Password: "hush",
		Proxy: "http://bob:hush@proxy:1", KeyPEM: []byte("hush"), Token: "hush",
	}
	want := "{Endpoints:[https://***@a:1 ***@b:1 c:1] Proxy:http://***@proxy:1 Username:bob Password:*** Token:*** KeyPEM:***}"
	wantEqual(t, fmt.Sprintf("%v|%+v|%#v", config, &config, config), want+"|"+want+"|etcd.Config"+want)
	wantEqual(t, config.Endpoints[0], "https://bob:hush@a:1")
}

func TestAConfigBecomesJSONWithoutSecrets(t *testing.T) {
	plain := etcd.Config{Endpoints: []string{"http://***@a:1"}, Username: "bob", Password: "***"}
	config := etcd.Config{Endpoints: []string{"http://bob:hush@a:1"}, Username: "bob", Password: "hush", KeyPEM: []byte("hush")}
	config.Log = func(etcd.LogLevel, string) {}
	config.Hook = func(context.Context, *etcd.Call) func() { return nil }
	var read etcd.Config
	wantError(t, json.Unmarshal(try(json.Marshal(config)).ok(t), &read), nil)
	wantEqual(t, read, plain)
}

func TestTheGuideHasEverySetting(t *testing.T) {
	if _, err := os.Stat("client.go"); err != nil {
		t.Skip("the tests run outside the source tree")
	}
	page := string(try(os.ReadFile("../../../docs/guide/settings.md")).ok(t))
	names := strings.Join(regexp.MustCompile("Go: `[^<|]*").FindAllString(page, -1), "")
	for _, field := range reflect.VisibleFields(reflect.TypeFor[etcd.Config]()) {
		if !strings.Contains(names, "`"+field.Name+"`") {
			t.Errorf("docs/guide/settings.md lacks %s: run make generate", field.Name)
		}
	}
}
