package etcd_test

import (
	"context"
	"errors"
	"math"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestADeadlineEndsACall(t *testing.T) {
	url, _ := silentServer(t)
	client := clientOf(t, url)
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	began := time.Now()
	_, err := client.Set(ctx, "/a", "1", nil)
	if took := time.Since(began); took < 45*time.Millisecond || took > 5*time.Second {
		t.Errorf("it took %v", took)
	}
	if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) || !errors.Is(err, etcd.ErrDeadlineExceeded) {
		t.Errorf("no deadline error: %v", err)
	}
	if !os.IsTimeout(err) {
		t.Errorf("os.IsTimeout does not know %v", err)
	}
}

// On a busy machine a short timeout can pass before anything is sent, so it grows until the request arrives.
func TestAWriteThatArrivesAndTimesOutIsMaybeApplied(t *testing.T) {
	for timeout := 50 * time.Millisecond; timeout <= 5*time.Second; timeout *= 10 {
		url, writes := serverThatAnswersNoWrite(t)
		client := clientOf(t, url)
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		failure := try(client.Set(ctx, "/a", "1", nil)).fails(t, context.DeadlineExceeded)
		cancel()
		if writes.Load() > 0 {
			wantEqual(t, failure.Outcome, etcd.MaybeApplied)
			return
		}
	}
	t.Error("no request has arrived")
}

func TestTheLongestDeadlineIsALongOne(t *testing.T) {
	// So far away that time.Until gives the greatest duration there is.
	ctx, cancel := context.WithDeadline(context.Background(), time.Now().Add(math.MaxInt64).Add(time.Hour))
	defer cancel()
	if _, err := testClient(t).Set(ctx, testKey(t), "1", nil); err != nil {
		t.Error(err)
	}
}

func TestACancellationEndsACall(t *testing.T) {
	url, connections := silentServer(t)
	client := clientOf(t, url)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-connections
		cancel()
	}()
	_, err := client.Get(ctx, "/a", nil)
	if !errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) || os.IsTimeout(err) {
		t.Errorf("no cancellation: %v", err)
	}
}

func TestAContextThatHasEndedSendsNothing(t *testing.T) {
	client, key := testClient(t), testKey(t)
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	expired, cancel := context.WithTimeout(context.Background(), -time.Second)
	defer cancel()
	for i := range 100 { // what is cancelled a moment after it began is sent now and then
		ctx := []context.Context{canceled, expired}[i%2]
		_, err := client.Set(ctx, key, "1", nil)
		var failure *etcd.Error
		if !errors.Is(err, ctx.Err()) || !errors.As(err, &failure) || failure.Outcome != etcd.NotApplied {
			t.Errorf("%v, want %v and not applied", err, ctx.Err())
		}
	}
	if _, err := client.Get(testContext(t), key, nil); !errors.Is(err, etcd.KeyNotFound) {
		t.Errorf("the key was written: %v", err)
	}
}

// The library knows the deadline: it gives the endpoint that is silent a share of the time, and asks the other one then.
func TestTheTimeOfADeadlineIsDividedAmongEndpoints(t *testing.T) {
	url, _ := silentServer(t)
	client := clientOf(t, append(strings.Split(os.Getenv("ETCD_ENDPOINTS"), ","), url)...)
	key := testKey(t)
	for range 4 { // each begins with one or the other
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		if _, err := client.Set(ctx, key, "1", nil); err != nil {
			t.Error(err)
		}
		cancel()
	}
}

func TestCallsLeaveNoGoroutineBehind(t *testing.T) {
	url, connections := silentServer(t)
	client := clientOf(t, url)
	before := runtime.NumGoroutine()
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	for range 50 {
		group.Go(func() {
			client.Get(ctx, "/a", nil)
		})
	}
	<-connections
	cancel()
	group.Wait()
	for range 50 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
		client.Get(ctx, "/a", nil)
		cancel()
	}
	eventually(t, "the goroutines are as many as before", func() bool { return runtime.NumGoroutine() <= before })
}
