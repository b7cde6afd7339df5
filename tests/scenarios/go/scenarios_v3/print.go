package main

import (
	"errors"
	"fmt"
	"log"

	"example.org/etcd/etcd"
)

func scenario(name string) { fmt.Println("==", name) }

func statement(words string, holds bool) {
	answer := "no"
	if holds {
		answer = "yes"
	}
	fmt.Printf("%s: %s\n", words, answer)
}

func printKeyValues(items ...*etcd.KeyValue) {
	for _, item := range items {
		fmt.Printf("%q = %q, version %d\n", item.Key, item.Value, item.Version)
	}
}

func printResponse(response *etcd.KVResponse) {
	fmt.Print("count ", response.Count)
	if response.More {
		fmt.Print(", more")
	}
	fmt.Println()
	printKeyValues(response.Kvs...)
}

func printGet(key string, options ...etcd.OpOption) {
	printResponse(must(kv.Get(ctx, key, options...)))
}

func printEvents(events []*etcd.KVEvent) {
	for _, event := range events {
		if event.Type == etcd.EventTypeDelete {
			fmt.Printf("delete %q\n", event.Kv.Key)
		} else {
			fmt.Print("put ")
			printKeyValues(event.Kv)
		}
	}
}

func failure(err error) (failure *etcd.Error) {
	if !errors.As(err, &failure) {
		log.Fatalf("expected an error of etcd, got %v", err)
	}
	return failure
}

func printError(_ any, err error) *etcd.Error {
	failure := failure(err)
	fmt.Print(failure.Status.Name())
	if failure.Code != 0 {
		fmt.Print(" ", int(failure.Code))
	}
	fmt.Println(",", failure.Outcome)
	return failure
}
