package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"sync"
	"time"
)

// Metrics returns the client's counters as Prometheus text. Their names begin with prefix; "" means "etcd_client".
func (c *Client) Metrics(prefix string) (string, error) {
	var a arguments
	defer a.free()
	cPrefix := a.optional("prefix", prefix)
	var text *C.char
	err := c.direct(&a, func(cErr cError) C.etcd_status {
		return C.etcd_client_metrics(c.c, cPrefix, &text, nil, cErr)
	})
	defer C.etcd_string_free(text)
	return C.GoString(text), err
}

// Reachability probes the cluster after each interval; 0 means a second. The channel gets the reason when the cluster becomes
// unreachable, and nil when it is reachable again. A slow reader gets only the latest. It closes with ctx or the client.
func (c *Client) Reachability(ctx context.Context, interval time.Duration) (<-chan error, error) {
	changes := make(chan error, 1)
	var lock sync.Mutex // a report can still be on its way when the channel closes
	isOpen := true
	report := func(reason error) {
		lock.Lock()
		defer lock.Unlock()
		if isOpen {
			replaceUnread(changes, reason)
		}
	}
	probing := own(c, C.etcd_context_new(nil), func(context cContext) {
		C.etcd_context_cancel(context)
		C.etcd_context_free(context)
	})
	err := probing.use(func(context cContext) error {
		return c.direct(&arguments{}, func(cErr cError) C.etcd_status { return c.onReachability(context, interval, report, cErr) })
	})
	if err != nil {
		probing.close()
		return nil, err
	}
	go func() {
		select {
		case <-ctx.Done():
		case <-c.ended:
		}
		inTurn(probing.close)
		lock.Lock()
		defer lock.Unlock()
		isOpen = false
		close(changes)
	}()
	return changes, nil
}
