package etcd

// #include <etcd_client.h>
//
// void goReachability(uintptr_t handle, etcd_error *reason);
//
// static void changed(void *user_data, bool reachable, const etcd_error *reason)
// {
//     (void)reachable;
//     goReachability((uintptr_t)user_data, (etcd_error *)reason);
// }
//
// static etcd_status on_reachability(etcd_client *client, etcd_context *context, int64_t interval_ms, etcd_queue *queue,
//                                    uintptr_t handle, etcd_error **error)
// {
//     return etcd_client_on_reachability(client, context, interval_ms, queue, changed, (void *)handle, NULL, error);
// }
import "C"

import (
	"context"
	"runtime"
	"runtime/cgo"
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
	// A queue of its own, after whose end no callback can use the handle.
	queue, err := newQueue()
	if err != nil {
		return nil, err
	}
	changes := make(chan error, 1)
	handle := cgo.NewHandle(changes)
	probing := C.etcd_context_new(nil)
	polled := make(chan struct{})
	go poll(queue, polled)
	stop := func() {
		C.etcd_context_cancel(probing)
		C.etcd_context_free(probing)
		queue.stop()
		<-polled
		queue.free()
		handle.Delete()
		close(changes)
	}
	err = c.direct(&arguments{}, func(cErr cError) C.etcd_status {
		return C.on_reachability(c.c, probing, milliseconds(interval), queue.c, C.uintptr_t(handle), cErr)
	})
	if err != nil {
		stop()
		return nil, err
	}
	go func() {
		select {
		case <-ctx.Done():
		case <-c.ended:
		}
		stop()
		runtime.KeepAlive(c)
	}()
	return changes, nil
}
