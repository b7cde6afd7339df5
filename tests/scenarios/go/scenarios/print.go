package main

import (
	"errors"
	"fmt"
	"strings"

	"example.org/etcd/etcd"
)

// A key of the program's own, which is never printed.
var prefix string

func scenario(name string) { fmt.Println("==", name) }

func statement(words string, holds bool) {
	answer := "no"
	if holds {
		answer = "yes"
	}
	fmt.Printf("%s: %s\n", words, answer)
}

var escapes = strings.NewReplacer("\x00", `\0`, `"`, `\"`, `\`, `\\`)

func text(node *etcd.Node, isGone bool) string {
	key := strings.TrimPrefix(node.Key, prefix)
	switch {
	case node.Dir:
		return key + "/"
	case isGone:
		return key
	}
	return key + ` = "` + escapes.Replace(node.Value) + `"`
}

func printResponse(response *etcd.Response) {
	isGone := response.Action == "delete" || response.Action == "compareAndDelete"
	line := response.Action + " " + text(response.Node, isGone)
	if response.PrevNode != nil {
		line += ", before " + text(response.PrevNode, false)
	}
	fmt.Println(line)
}

// The error of a call as the package's own type; an empty one where there is none.
func failure(err error) *etcd.Error {
	var failure *etcd.Error
	if !errors.As(err, &failure) {
		return &etcd.Error{}
	}
	return failure
}

func printError(err error) {
	failure := failure(err)
	line := failure.Status.Name()
	if failure.Code != 0 {
		line += fmt.Sprintf(` %d "%s" "%s"`, int(failure.Code), failure.APIMessage, strings.TrimPrefix(failure.Cause, prefix))
	}
	fmt.Printf("%s, %s\n", line, failure.Outcome)
}

func printHint(err error) {
	_, hint, _ := strings.Cut(failure(err).Message, "; ")
	fmt.Println("hint:", hint)
}

func printResult(response *etcd.Response, err error) (*etcd.Response, error) {
	if err != nil {
		printError(err)
	} else {
		printResponse(response)
	}
	return response, err
}
