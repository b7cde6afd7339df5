// The steps of tests/faults/deployments/table/workload.c on clientv3, with the same arguments. It ignores RECEIPTS.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const (
	key        = "app/key"
	ttlSeconds = 10
)

type workload struct {
	client   *clientv3.Client
	value    string
	sessions []*concurrency.Session
	mutex    *concurrency.Mutex
	batches  chan clientv3.WatchResponse

	putRevision, seenRevision, seenVersion int64
}

func main() {
	if len(os.Args) < 7 {
		log.Fatal("usage: workload TIMEOUT_MS VALUE_BYTES USER PASSWORD RECEIPTS ENDPOINT...")
	}
	timeout, err := time.ParseDuration(os.Args[1] + "ms")
	check(err)
	size, err := strconv.Atoi(os.Args[2])
	check(err)
	client, err := clientv3.New(clientv3.Config{Username: os.Args[3], Password: os.Args[4], Endpoints: os.Args[6:], Logger: zap.NewNop()})
	check(err)

	w := &workload{client: client, value: strings.Repeat("\x00", size)}
	steps := map[string]func(context.Context) error{
		"put": w.put, "get": w.get, "watch": w.watch, "open-session": w.openSession, "check-sessions": w.checkSessions,
		"lock": w.lock, "fenced-put": w.fencedPut, "unlock": w.unlock, "use-up-descriptors": useUpDescriptors,
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		if err := steps[lines.Text()](ctx); err != nil {
			fmt.Println(strings.ReplaceAll(err.Error(), "\n", " "))
		} else {
			fmt.Println("ok")
		}
		cancel()
	}
}

func (w *workload) put(ctx context.Context) error {
	response, err := w.client.Put(ctx, key, w.value)
	if err == nil {
		w.putRevision = response.Header.Revision
	}
	return err
}

func (w *workload) get(ctx context.Context) error {
	_, err := w.client.Get(ctx, key)
	return err
}

func (w *workload) watch(ctx context.Context) error {
	if w.batches == nil {
		w.batches = make(chan clientv3.WatchResponse)
		// Watch itself blocks until it has a stream.
		go func() {
			defer close(w.batches)
			for batch := range w.client.Watch(context.Background(), key, clientv3.WithRev(1)) {
				w.batches <- batch
			}
		}()
	}
	for w.seenRevision == 0 || w.seenRevision < w.putRevision {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case batch, isOpen := <-w.batches:
			if !isOpen {
				return errors.New("the watch has ended")
			}
			if err := batch.Err(); err != nil {
				return err
			}
			for _, event := range batch.Events {
				if w.seenVersion++; event.Kv.Version != w.seenVersion {
					return errors.New("an event is missing or repeated")
				}
				w.seenRevision = event.Kv.ModRevision
			}
		}
	}
	return nil
}

func (w *workload) openSession(ctx context.Context) error {
	// NewSession would grant the lease without a deadline.
	lease, err := w.client.Grant(ctx, ttlSeconds)
	if err != nil {
		return err
	}
	session, err := concurrency.NewSession(w.client, concurrency.WithLease(lease.ID))
	if err == nil {
		w.sessions = append(w.sessions, session)
	}
	return err
}

func (w *workload) checkSessions(context.Context) error {
	lost := 0
	for _, session := range w.sessions {
		select {
		case <-session.Done():
			lost++
		default:
		}
	}
	if lost > 0 {
		return fmt.Errorf("%d of %d sessions are lost", lost, len(w.sessions))
	}
	return nil
}

func (w *workload) lock(ctx context.Context) error {
	w.mutex = concurrency.NewMutex(w.sessions[0], "app/lock")
	// After its deadline, Lock tries to leave the queue without one.
	result := make(chan error, 1)
	go func() { result <- w.mutex.Lock(ctx) }()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-result:
		return err
	}
}

func (w *workload) fencedPut(ctx context.Context) error {
	response, err := w.client.Txn(ctx).If(w.mutex.IsOwner()).Then(clientv3.OpPut("app/result", "")).Commit()
	if err != nil {
		return err
	}
	if !response.Succeeded {
		return errors.New("the lock is lost")
	}
	return nil
}

func (w *workload) unlock(ctx context.Context) error {
	return w.mutex.Unlock(ctx)
}

func useUpDescriptors(context.Context) error {
	err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 256, Max: 256})
	for err == nil {
		_, err = syscall.Dup(syscall.Stdin)
	}
	if err != syscall.EMFILE {
		return err
	}
	return nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
