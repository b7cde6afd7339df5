package etcd_test

import (
	"context"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func loggingClient(t *testing.T, log func(etcd.LogLevel, string)) *etcd.Client {
	config := v3Config(t)
	config.Log, config.LogLevel = log, etcd.LogDebug
	return clientWith(t, config)
}

func TestV3ALogThatHangsHoldsUpNothing(t *testing.T) {
	resumed, warnings := make(chan struct{}), make(chan string, 1)
	var resume sync.Once
	defer resume.Do(func() { close(resumed) })
	client, ctx := loggingClient(t, func(_ etcd.LogLevel, message string) {
		<-resumed
		if strings.Contains(message, "discarded") {
			warnings <- message
		}
	}), testContext(t)
	wantError(t, receive(t, inBackground(func() error {
		// A lock runs on the library's background thread, and a lone get on its caller's.
		_, err := client.Lock(ctx, "job", nil)
		for i := 0; i < 1000 && err == nil; i++ {
			_, err = client.KV().Get(ctx, "a", etcd.WithSerializable())
		}
		return err
	})), nil)
	resume.Do(func() { close(resumed) })
	wantAdvice(t, receive[string](t, warnings), "Config.Log")
}

func TestV3CloseGivesUpOnALogThatHangs(t *testing.T) {
	resumed := make(chan struct{})
	var calls atomic.Int32
	config := v3Config(t)
	config.CloseTimeout, config.LogLevel = 200*time.Millisecond, etcd.LogDebug
	config.Log = func(etcd.LogLevel, string) {
		calls.Add(1)
		<-resumed
	}
	client := clientWith(t, config)
	putKeys(t, client, "a", "b")
	receive(t, inBackground(client.Close))
	close(resumed)
	eventually(t, "the log has returned", func() bool { return !isRunning("logger") })
	wantEqual(t, calls.Load(), 1)
}

// Whether the stack of a goroutine has a method of this type of the package.
func isRunning(typeName string) bool {
	stacks := make([]byte, 1<<20)
	return strings.Contains(string(stacks[:runtime.Stack(stacks, true)]), "etcd.(*"+typeName+")")
}

func TestV3CloseWaitsForASlowLog(t *testing.T) {
	var puts atomic.Int32
	client := loggingClient(t, func(_ etcd.LogLevel, message string) {
		if strings.Contains(message, "Put") {
			time.Sleep(150 * time.Millisecond)
			puts.Add(1)
		}
		runtime.Goexit() // as t.Fatal does
	})
	putKeys(t, client, "a", "b")
	wantError(t, client.Close(), nil)
	wantEqual(t, puts.Load(), 2)
}

func TestV3ACallWaitsBrieflyForItsMessages(t *testing.T) {
	var isDone atomic.Bool
	client := loggingClient(t, func(_ etcd.LogLevel, message string) {
		if strings.Contains(message, "Put") {
			time.Sleep(20 * time.Millisecond)
			isDone.Store(true)
		}
	})
	began := time.Now()
	try(client.KV().Put(context.Background(), "a", "")).ok(t)
	if !isDone.Load() && time.Since(began) < 100*time.Millisecond {
		t.Error("the call has returned before its message was written")
	}
}
