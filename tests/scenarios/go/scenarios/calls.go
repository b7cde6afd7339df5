package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"example.org/etcd/etcd"
)

var threeNumbers = regexp.MustCompile(`^\d+\.\d+\.\d+`)

func version() {
	var major, minor, patch uint32
	scenario("version")
	statement("the version has three numbers", threeNumbers.MatchString(etcd.Version()))
	fmt.Sscanf(etcd.Version(), "%d.%d.%d", &major, &minor, &patch)
	statement("the number is that of the text", etcd.VersionNumber() == major<<16|minor<<8|patch)
	fmt.Println(etcd.Status(200).Name())
	fmt.Println(etcd.Status(12345).Name())
}

func deadline() {
	server := startSilentServer()
	defer server.Close()
	waiting := clientOf(server.url())
	defer waiting.Close()
	soon := func(call func(context.Context) (*etcd.Response, error)) error {
		ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		defer cancel()
		_, err := printResult(call(ctx))
		return err
	}
	scenario("deadline")
	soon(func(ctx context.Context) (*etcd.Response, error) { return waiting.Get(ctx, "/a", nil) })
	err := soon(func(ctx context.Context) (*etcd.Response, error) { return waiting.Set(ctx, "/a", "1", nil) })
	statement("it is a deadline error", errors.Is(err, context.DeadlineExceeded))
	statement("it is no cancellation", !errors.Is(err, context.Canceled))
	statement("one endpoint is listed", len(failure(err).Endpoints) == 1)
}

func cancel() {
	server := startSilentServer()
	defer server.Close()
	waiting := clientOf(server.url())
	defer waiting.Close()
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		server.waitForConnection()
		cancel()
	}()
	scenario("cancel")
	_, err := printResult(waiting.Get(ctx, "/a", nil))
	statement("it is a cancellation", errors.Is(err, context.Canceled))
	printResult(waiting.Set(ctx, "/a", "1", nil))
}

func noEndpointReachable() {
	nowhere := clientOf("http://127.0.0.1:1", "http://127.0.0.1:2")
	defer nowhere.Close()
	scenario("no endpoint reachable")
	_, err := printResult(nowhere.Set(ctx, "/a", "1", nil))
	endpoints, named := failure(err).Endpoints, true
	fmt.Println("endpoints:", len(endpoints))
	for _, endpoint := range endpoints {
		printError(endpoint)
		named = named && endpoint.Endpoint != ""
	}
	statement("each endpoint is named", named)
}

func members() {
	members, leader := must(client.Members(ctx)), must(client.Leader(ctx))
	complete, hasLeader := true, false
	for _, member := range members {
		complete = complete && member.ID != "" && len(member.PeerURLs) > 0
		hasLeader = hasLeader || member.ID == leader.ID
	}
	scenario("members")
	statement("there is a member", len(members) > 0)
	statement("each has an id and a peer URL", complete)
	statement("the leader is one of them", hasLeader)
}

func server() {
	scenario("server")
	statement("the server's version has three numbers", threeNumbers.MatchString(must(client.ServerVersion(ctx)).Server))
	statement("the server is healthy", must(client.Healthy(ctx, must(client.Endpoints())[0])))
}

func invalidArgument() {
	scenario("invalid argument")
	_, err := printResult(client.Get(ctx, "/../members", nil))
	about, _, _ := strings.Cut(failure(err).Message, ":")
	fmt.Println("about:", about)
	_, err = etcd.New(etcd.Config{Endpoints: []string{"ftp://localhost:2379"}})
	printError(err)
	printResult(client.Set(ctx, "/a", "1", &etcd.SetOptions{TTL: -time.Second}))
}

type result struct {
	response *etcd.Response
	err      error
}

// In Go, what goes on by itself is a goroutine.
func begin(call func() (*etcd.Response, error)) <-chan result {
	results := make(chan result, 1)
	go func() {
		response, err := call()
		results <- result{response, err}
	}()
	return results
}

func future() {
	server := startSilentServer()
	defer server.Close()
	waiting := clientOf(server.url())
	defer waiting.Close()
	scenario("future")
	first := begin(func() (*etcd.Response, error) { return client.Set(ctx, prefix+"/future/1", "one", nil) })
	second := begin(func() (*etcd.Response, error) { return client.Set(ctx, prefix+"/future/2", "two", nil) })
	for _, results := range []<-chan result{first, second} {
		result := <-results
		printResult(result.response, result.err)
	}
	ctx, cancel := context.WithCancel(ctx)
	never := begin(func() (*etcd.Response, error) { return waiting.Get(ctx, "/a", nil) })
	server.waitForConnection()
	cancel()
	result := <-never
	printResult(result.response, result.err)
}

func closed() {
	scenario("closed")
	if err := client.Close(); err != nil {
		panic(err)
	}
	printResult(client.Get(ctx, prefix+"/set", nil))
}
