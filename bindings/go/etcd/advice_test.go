package etcd_test

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"example.org/etcd/etcd"
	"example.org/etcd/etcdtest"
)

var cName = regexp.MustCompile(`etcd_[a-z]+_[a-z]|_set_|ETCD_[A-Z]+_|«`)

func wantAdvice(t *testing.T, text, word string) {
	t.Helper()
	if !strings.Contains(text, word) || cName.MatchString(text) {
		t.Errorf("want %q and no name of C: %s", word, text)
	}
}

func wantAdviceIn(t *testing.T, err error, word string) {
	t.Helper()
	var failure *etcd.Error
	if !errors.As(err, &failure) {
		t.Fatalf("want an error with %q: %v", word, err)
	}
	for _, each := range append(failure.Endpoints, failure) {
		wantAdvice(t, each.Error(), word)
	}
}

func TestV3AdviceNamesOptionsAndMethods(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	kv := client.KV()
	try(client.Lock(ctx, "job", nil)).ok(t)
	silent, _ := silentServer(t)
	mirror := try(clientOf(t, silent).Mirror("a")).ok(t)
	for word, err := range map[string]error{
		"Error.Kv has the holder's key, and Lock": try(client.Lock(ctx, "job", &etcd.LockOptions{NoWait: true})).err,
		"Error.Kv has the current":                try(kv.Put(ctx, "a", "1", etcd.WithPrevRev(1))).err,
		"Mirror.Sync":                             try(mirror.Get("a")).err,
		"call Mirror.Sync first":                  try(mirror.Value("a")).err,
		"use WithFromKey":                         try(kv.Delete(ctx, "", etcd.WithPrefix())).err,
		"WithLimit":                               try(kv.Get(ctx, "a", etcd.WithLimit(-1))).err,
		"compare ModRevision":                     try(kv.Txn(ctx).Then(etcd.OpPut("a", "1", etcd.WithPrevRev(1))).Commit()).err,
		"Client.Members":                          client.MemberPromote(ctx, "1"),
	} {
		wantAdviceIn(t, err, word)
	}
}

func TestAdviceAndLogsNameSettings(t *testing.T) {
	config := etcd.Config{Endpoints: []string{untrustedServer(t)}}
	get := func() error { return try(clientWith(t, config).Keys().Get(testContext(t), "/a", nil)).err }
	wantAdviceIn(t, get(), "Config.CAFile")

	logged := make(chan string, 100)
	config.InsecureSkipVerify, config.Log = true, func(_ etcd.LogLevel, message string) { logged <- message }
	get()
	wantAdvice(t, receive[string](t, logged), "Config.InsecureSkipVerify")
}

func TestAdviceOnAnEndpointWithoutASchemeBlamesNoSetting(t *testing.T) {
	client := clientOf(t, strings.TrimPrefix(v3Config(t).Endpoints[0], "http://"))
	err := try(client.KV().Get(testContext(t), "a")).err
	wantAdviceIn(t, err, "use http://, because an endpoint without a scheme means https here")
	wantEqual(t, strings.Contains(strings.ToLower(err.Error()), "insecure"), false)
}

func TestAdviceOnAWrongPasswordNamesItsFields(t *testing.T) {
	if _, err := os.Stat("client.go"); err != nil {
		t.Skip("the tests run outside the source tree, where there may be no etcd in PATH")
	}
	client, ctx := etcdtest.Start(t).Client(t), testContext(t)
	wantError(t, client.UserAdd(ctx, "root", "secret"), nil)
	wantError(t, client.AuthEnable(ctx), nil)
	wantError(t, client.SetCredentials("root", "wrong"), nil)
	wantAdviceIn(t, try(client.KV().Get(ctx, "a")).err, "Config.Username and Password")
}
