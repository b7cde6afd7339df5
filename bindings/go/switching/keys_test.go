package switching

import (
	"encoding/json"
	"fmt"
	"sort"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

func TestWritesAndTheirConditions(t *testing.T) {
	ctx, keys := within(t, patience), keysAt(t, startMember(t).url())
	equal(t, show(keys.Update(ctx, "/a", "0")), "refused 100")
	equal(t, show(keys.Create(ctx, "a", "1")), "create /a=1")
	equal(t, show(keys.Create(ctx, "/a", "1")), "refused 105")
	equal(t, show(keys.Update(ctx, "/a", "2")), "update /a=2 was /a=1")
	equal(t, show(keys.Set(ctx, "/a", "", &client.SetOptions{})), "set /a= was /a=2")
	equal(t, show(keys.Set(ctx, "/a", "3", &client.SetOptions{PrevValue: "2"})), "refused 101")
	equal(t, show(keys.Set(ctx, "/a", "3", &client.SetOptions{PrevExist: "perhaps"})), "refused 209")
	index := write(t, keys, "/a", "3")
	equal(t, show(keys.Set(ctx, "/a", "4", &client.SetOptions{PrevIndex: index})), "compareAndSwap /a=4 was /a=3")
	equal(t, show(keys.Delete(ctx, "/a", &client.DeleteOptions{PrevIndex: index})), "refused 101")
	equal(t, show(keys.Delete(ctx, "/a", &client.DeleteOptions{PrevValue: "4"})), "compareAndDelete /a= was /a=4")
	equal(t, show(keys.Set(ctx, "//ä ?/./%/", "&=\n", nil)), "set /ä ?/%=&=\n")
	equal(t, show(keys.Delete(ctx, "/ä ?/%", &client.DeleteOptions{})), "delete /ä ?/%= was /ä ?/%=&=\n")
	equal(t, show(keys.Set(ctx, "", "1", nil)), "refused 107")
}

func TestDirectories(t *testing.T) {
	ctx, keys := within(t, patience), keysAt(t, startMember(t).url())
	equal(t, show(keys.Set(ctx, "/d", "ignored", &client.SetOptions{Dir: true, PrevValue: "ignored"})), "set /d/")
	for _, key := range []string{"/d/z", "/d/sub/b", "/d/a", "/d/_hidden"} {
		write(t, keys, key, "1")
	}
	equal(t, show(keys.Get(ctx, "", nil)), "get / /d/")
	equal(t, show(keys.Get(ctx, "/d/", &client.GetOptions{Sort: true})), "get /d/ /d/a=1 /d/sub/ /d/z=1")
	equal(t, show(keys.Get(ctx, "/d", &client.GetOptions{Sort: true, Recursive: true})), "get /d/ /d/a=1 /d/sub/ /d/sub/b=1 /d/z=1")
	equal(t, show(keys.Set(ctx, "/d/a/b", "1", nil)), "refused 104")
	equal(t, show(keys.Delete(ctx, "/d", nil)), "refused 102")
	equal(t, show(keys.Delete(ctx, "/d", &client.DeleteOptions{Dir: true})), "refused 108")
	equal(t, show(keys.Delete(ctx, "/d", &client.DeleteOptions{Recursive: true})), "delete /d/ was /d/")

	first, err := keys.CreateInOrder(ctx, "/queue", "1", nil)
	check(t, err)
	second, err := keys.CreateInOrder(ctx, "/queue", "2", &client.CreateInOrderOptions{TTL: time.Hour})
	check(t, err)
	nodes := client.Nodes{second.Node, first.Node}
	sort.Sort(nodes)
	equal(t, nodes, client.Nodes{first.Node, second.Node})
	equal(t, []bool{first.Node.TTL > 0, second.Node.TTL > 0}, []bool{false, true})
}

func TestTTLs(t *testing.T) {
	ctx, keys := within(t, patience), keysAt(t, startMember(t).url())
	equal(t, show(keys.Set(ctx, "/a", "1", &client.SetOptions{TTL: -time.Second})), "set /a=1")
	response, err := keys.Set(ctx, "/a", "2", &client.SetOptions{TTL: time.Hour + 900*time.Millisecond})
	check(t, err)
	if ttl := response.Node.TTLDuration(); ttl > time.Hour || ttl < time.Hour-patience {
		t.Error("the TTL is", ttl)
	}
	equal(t, time.Until(*response.Node.Expiration).Round(2*patience), time.Hour)
	refresh := &client.SetOptions{TTL: time.Hour, Refresh: true, PrevExist: client.PrevExist}
	equal(t, show(keys.Set(ctx, "/a", "", refresh)), "update /a=2(ttl) was /a=2(ttl)")
	equal(t, show(keys.Set(ctx, "/a", "3", refresh)), "refused 211")
	equal(t, show(keys.Set(ctx, "/a", "", &client.SetOptions{Refresh: true})), "refused 212")

	response, err = keys.Set(ctx, "/brief", "1", &client.SetOptions{TTL: time.Millisecond})
	check(t, err)
	event, err := keys.Watcher("/brief", &client.WatcherOptions{AfterIndex: response.Node.ModifiedIndex}).Next(ctx)
	check(t, err)
	equal(t, event.Action, "expire")
}

func TestADirectoryExpiresWithItsKeys(t *testing.T) {
	ctx, keys := within(t, patience), keysAt(t, startMember(t).url())
	made, err := keys.Set(ctx, "/d", "", &client.SetOptions{Dir: true, TTL: time.Hour})
	check(t, err)
	equal(t, made.Node.TTLDuration().Round(2*patience), time.Hour)
	equal(t, show(keys.Set(ctx, "/d/a", "1", nil)), "set /d/a=1")
	refreshed, err := keys.Set(ctx, "/d", "", &client.SetOptions{Dir: true, TTL: time.Hour, Refresh: true, PrevExist: client.PrevExist})
	check(t, err)
	equal(t, refreshed.Node.TTLDuration().Round(2*patience), time.Hour)

	shortened, err := keys.Set(ctx, "/d", "", &client.SetOptions{Dir: true, TTL: time.Second, PrevExist: client.PrevExist})
	check(t, err)
	event, err := keys.Watcher("/", &client.WatcherOptions{AfterIndex: shortened.Node.ModifiedIndex, Recursive: true}).Next(ctx)
	check(t, err)
	equal(t, []string{event.Action, event.Node.Key}, []string{"expire", "/d"})
	equal(t, show(keys.Get(ctx, "/d/a", nil)), "refused 100")
}

func TestResponsesAndRefusalsAsText(t *testing.T) {
	c := clientAt(t, startMember(t).url())
	ctx, keys := within(t, patience), client.NewKeysAPI(struct{ client.Client }{c})
	response, err := keys.Create(ctx, "/a", "1")
	check(t, err)
	encoded, err := json.Marshal(response)
	check(t, err)
	equal(t, string(encoded), fmt.Sprintf(`{"action":"create","node":{"key":"/a","value":"1","nodes":null,`+
		`"createdIndex":%d,"modifiedIndex":%[1]d},"prevNode":null}`, response.Index))
	equal(t, response.Node.String(), fmt.Sprintf("{Key: /a, CreatedIndex: %d, ModifiedIndex: %[1]d, TTL: 0}", response.Index))
	check(t, errorOf(strconv.ParseUint(response.ClusterID, 16, 64)))

	_, err = keys.Get(ctx, "/b", nil)
	refusal, _ := err.(client.Error)
	equal(t, refusal.Index >= response.Index, true)
	equal(t, fmt.Sprint(err), fmt.Sprintf("100: Key not found (/b) [%d]", refusal.Index))
	equal(t, []bool{client.IsKeyNotFound(err), client.IsKeyNotFound(nil)}, []bool{true, false})

	version, err := c.GetVersion(ctx)
	check(t, err)
	ignored := strings.HasPrefix(version.Server, "2.")
	equal(t, show(keys.Set(ctx, "/b", "1", &client.SetOptions{NoValueOnSuccess: true})), either(ignored, "set /b=1", "set"))
}

func TestPrefixes(t *testing.T) {
	ctx, c := within(t, patience), clientAt(t, "http://"+freeAddress())
	below, above, bare := client.NewKeysAPIWithPrefix(c, "v2/keys/app/"), client.NewKeysAPIWithPrefix(c, "/v2"), client.NewKeysAPIWithPrefix(c, "")
	equal(t, show(above.Get(ctx, "/keys/app/a", nil)), "cluster error")
	check(t, c.SetEndpoints([]string{startMember(t).url()}))
	equal(t, show(below.Set(ctx, "a", "1", nil)), "set /app/a=1")
	want := either(*overV2, "get /app/a=1", client.ErrInvalidJSON.Error())
	equal(t, show(above.Get(ctx, "/keys/app/a", nil)), want)
	equal(t, show(bare.Get(ctx, "/v2/keys/app/a", nil)), want)
}
