package main

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"example.org/etcd/etcd"
)

func setAndGet() {
	scenario("set")
	printResult(client.Set(ctx, prefix+"/set", "one", nil))
	second, _ := printResult(client.Set(ctx, prefix+"/set", "two", nil))
	statement("the index is greater than 0", second.Index > 0)
	statement("the node was modified at the index", second.Node.ModifiedIndex == second.Index)
	scenario("get")
	printResult(client.Get(ctx, prefix+"/set", nil))
}

func createUpdateDelete() {
	scenario("create")
	printResult(client.Create(ctx, prefix+"/create", "first"))
	_, err := printResult(client.Create(ctx, prefix+"/create", "second"))
	printHint(err)
	scenario("update")
	printResult(client.Update(ctx, prefix+"/create", "changed"))
	printResult(client.Update(ctx, prefix+"/nothing", "changed"))
	scenario("delete")
	printResult(client.Delete(ctx, prefix+"/create", nil))
	printResult(client.Delete(ctx, prefix+"/create", nil))
}

func values() {
	scenario("values")
	for _, value := range []string{"a\x00b", "Zürich, 東京, 🙂", `say "\o/"`, ""} {
		must(client.Set(ctx, prefix+"/value", value, nil))
		printResult(client.Get(ctx, prefix+"/value", nil))
	}
	printResult(client.Set(ctx, prefix+"/value", "\xC3\x28", nil))
	statement("the value is still the empty one", must(client.Get(ctx, prefix+"/value", nil)).Node.Value == "")
}

func missingKey() {
	scenario("missing key")
	_, err := printResult(client.Get(ctx, prefix+"/nothing/below", nil))
	failure := failure(err)
	statement("it is a missing key", errors.Is(err, etcd.KeyNotFound))
	statement("the HTTP status is 404", failure.HTTPStatus == 404)
	statement("the index is greater than 0", failure.Index > 0)
	statement("the endpoint is named", failure.Endpoint != "")
	statement("the message has one line", failure.Message != "" && !strings.Contains(failure.Message, "\n"))
}

func compare() {
	key := prefix + "/cas"
	scenario("compare and swap")
	must(client.Set(ctx, key, "one", nil))
	swapped, _ := printResult(client.Set(ctx, key, "two", &etcd.SetOptions{PrevValue: "one"}))
	_, err := printResult(client.Set(ctx, key, "three", &etcd.SetOptions{PrevValue: "one"}))
	printHint(err)
	printResult(client.Set(ctx, key, "four", &etcd.SetOptions{PrevIndex: swapped.Node.ModifiedIndex}))
	_, err = client.Set(ctx, key, "five", &etcd.SetOptions{PrevIndex: 1})
	fmt.Println("code", int(failure(err).Code))
	scenario("compare and delete")
	printResult(client.Delete(ctx, key, &etcd.DeleteOptions{PrevValue: "one"}))
	printResult(client.Delete(ctx, key, &etcd.DeleteOptions{PrevValue: "four"}))
}

func createInOrder() {
	ascending, created, before := true, true, ""
	scenario("create in order")
	for _, value := range []string{"a", "b", "c"} {
		response := must(client.CreateInOrder(ctx, prefix+"/queue", value, nil))
		ascending = ascending && response.Node.Key > before
		created = created && response.Action == "create"
		before = response.Node.Key
	}
	fmt.Print("in order:")
	for _, node := range must(client.Get(ctx, prefix+"/queue", &etcd.GetOptions{Recursive: true, Sort: true})).Node.Nodes {
		fmt.Print(" ", node.Value)
	}
	fmt.Println()
	statement("each key is greater than the one before", ascending)
	statement("the action is create", created)
}

func printChildren(directory *etcd.Node) {
	for _, node := range directory.Nodes {
		fmt.Println(text(node, false))
		printChildren(node)
	}
}

func directories() {
	dir := prefix + "/dir"
	scenario("directories")
	printResult(client.Set(ctx, dir, "", &etcd.SetOptions{Dir: true}))
	must(client.Set(ctx, dir+"/b", "2", nil))
	must(client.Set(ctx, dir+"/a/x", "1", nil))
	fmt.Println("flat:")
	printChildren(must(client.Get(ctx, dir, &etcd.GetOptions{Sort: true})).Node)
	fmt.Println("recursive:")
	printChildren(must(client.Get(ctx, dir, &etcd.GetOptions{Sort: true, Recursive: true})).Node)
	printResult(client.Get(ctx, dir+"/b/x", nil))
	printResult(client.Set(ctx, dir, "value", nil))
	printResult(client.Delete(ctx, dir, nil))
	printResult(client.Delete(ctx, dir, &etcd.DeleteOptions{Dir: true}))
	printResult(client.Delete(ctx, dir, &etcd.DeleteOptions{Recursive: true}))
	printResult(client.Get(ctx, dir, nil))
}

func ttl() {
	key := prefix + "/ttl"
	node := func() *etcd.Node { return must(client.Get(ctx, key, nil)).Node }
	within := func(node *etcd.Node, least, most time.Duration) bool {
		return node.TTL >= least && node.TTL <= most && !node.Expiration.IsZero()
	}
	scenario("ttl")
	must(client.Set(ctx, key, "short", &etcd.SetOptions{TTL: time.Minute}))
	statement("a TTL of 60 s", within(node(), time.Second, time.Minute))
	must(client.Set(ctx, key, "", &etcd.SetOptions{TTL: 10 * time.Minute, Refresh: true, PrevExist: etcd.PrevDoes}))
	refreshed := node()
	statement("refreshed to 600 s", within(refreshed, 61*time.Second, 10*time.Minute))
	statement("the value stayed", refreshed.Value == "short")
	must(client.Set(ctx, key, "long", nil))
	last := node()
	statement("no TTL any more", last.TTL == 0 && last.Expiration.IsZero())
}
