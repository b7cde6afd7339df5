package etcd_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

// The description after a line feed, or the refusal after an exclamation mark. The client makes no call.
func outcomeOf(config etcd.Config) string {
	client, err := etcd.New(config)
	if err != nil {
		return "!" + err.Error()
	}
	defer client.Close()
	return "\n" + client.DescribeSettings()
}

// The value is JSON, and the expected result is written as in settings.tsv.
func wantReading(t *testing.T, name, value, expected string) {
	t.Helper()
	config := etcd.Config{Endpoints: []string{"http://127.0.0.1:1"}}
	if name == "password" {
		config.Username = "app"
	}
	unchanged := outcomeOf(config)
	wantError(t, json.Unmarshal([]byte(fmt.Sprintf("{%q: %s}", name, value)), &config.Settings), nil)
	outcome := outcomeOf(config)
	switch {
	case expected[0] == '!':
		wantEqual(t, outcome[:1], "!")
		wantPart(t, outcome, expected[1:])
		return
	case expected == "-":
		wantEqual(t, outcome, unchanged)
	default:
		wantPart(t, outcome, "\n"+expected+"\n")
	}
	again := etcd.Config{Settings: etcd.Settings{}}
	for _, line := range strings.Split(strings.TrimSpace(outcome), "\n") {
		name, value, _ := strings.Cut(line, " = ")
		again.Settings[name] = value
	}
	if strings.Contains(outcome, "***") {
		wantPart(t, outcomeOf(again), "in place of a secret")
	} else {
		wantEqual(t, outcomeOf(again), outcome)
	}
}

func TestEveryRowReadsTheUsualValues(t *testing.T) {
	if _, err := os.Stat("client.go"); err != nil {
		t.Skip("the tests run outside the source tree")
	}
	for _, row := range strings.Split(string(try(os.ReadFile("../../settings.tsv")).ok(t)), "\n") {
		if row == "" || row[0] == '#' {
			continue
		}
		columns := strings.Split(row, "\t")
		for _, one := range columns[5:] {
			name := columns[0]
			text, expected, _ := strings.Cut(one, "|")
			if name == "request_timeout" && text != "" && expected == "-" {
				expected = name + " = " + text // The library's default is not that of Go.
			}
			t.Run(name+"="+text, func(t *testing.T) {
				wantReading(t, name, fmt.Sprintf("%q", text), expected)
				if json.Valid([]byte(text)) {
					wantReading(t, name, text, expected)
				}
			})
		}
	}
}

func TestEncodedValuesAreReadBackAndPrintedWithoutALogin(t *testing.T) {
	wantReading(t, "namespace", `" a\n"`, "namespace.encoded = %20a%0A")
	config := etcd.Config{
		Settings: etcd.Settings{"proxy.encoded": "http://a:hush%40b:1"}, Headers: map[string]string{"authorization": "hush"},
	}
	wantEqual(t, strings.Contains(fmt.Sprint(config), "hush"), false)
}

func TestAnEmptyRequestTimeoutMeansNone(t *testing.T) {
	for _, empty := range []string{"", ` "" # later`} {
		config := etcd.Config{RequestTimeout: time.Second, Settings: etcd.Settings{"request_timeout": empty}}
		wantPart(t, outcomeOf(config), "\nrequest_timeout = 0\n")
	}
}

func TestSetHeaderReplacesAndRemovesAHeader(t *testing.T) {
	url, requests := recordingServer(t)
	headers := map[string]string{"Authorization": "Bearer old", "Host": "etcd.test", "X-Tenant": "a"}
	client := clientWith(t, etcd.Config{Endpoints: []string{url}, Protocol: 2, Headers: headers})
	wantError(t, client.SetHeader("authorization", "Bearer new"), nil)
	wantError(t, client.SetHeader("x-tenant", ""), nil)
	wantError(t, client.SetHeader("upgrade", "a"), etcd.ErrInvalidArgument)
	try(client.Get(testContext(t), "/a", nil)).ok(t)
	request := receive(t, requests)
	got := []string{request.Header.Get("Authorization"), request.Host, request.Header.Get("X-Tenant")}
	wantEqual(t, got, []string{"Bearer new", "etcd.test", ""})
}
