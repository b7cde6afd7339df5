package etcd

// How a Go function becomes a callback of the library. Each gets a cgo.Handle as its user data, which the library deletes by
// calling drop, also after a failure. The functions that are passed here never wait for code of the program, but for the dialer,
// which has a thread of its own.

// #include <etcd_client.h>
//
// // Exported by callbacks.go. A cgo.Handle is a number, of which only C can make a pointer and back. cgo knows no const.
// void goDeleteHandle(uintptr_t handle);
// void goEnded(uintptr_t handle);
// void goReachability(uintptr_t handle, etcd_error *reason);
// void goSnapshotProgress(uintptr_t handle, uint64_t received, uint64_t remaining);
// void goLogMessage(uintptr_t handle, etcd_log_level level, char *message);
// int64_t goDial(uintptr_t handle, etcd_context *context, char *host, int32_t port, bool tls, char *protocol, bool *did_tls,
//                char *message, size_t message_size);
//
// static void drop(void *user_data) { goDeleteHandle((uintptr_t)user_data); }
//
// static void future_ready(void *user_data, etcd_future *future)
// {
//     (void)future;
//     goEnded((uintptr_t)user_data);
// }
//
// static etcd_status on_ready(etcd_future *future, etcd_queue *queue, uintptr_t handle)
// {
//     return etcd_future_on_ready(future, queue, future_ready, (void *)handle, drop);
// }
//
// static void context_ended(void *user_data, const etcd_error *reason)
// {
//     (void)reason;
//     goEnded((uintptr_t)user_data);
// }
//
// static etcd_status on_end(etcd_context *context, etcd_queue *queue, uintptr_t handle)
// {
//     return etcd_context_on_end(context, queue, context_ended, (void *)handle, drop);
// }
//
// static void reachability_changed(void *user_data, bool reachable, const etcd_error *reason)
// {
//     (void)reachable;
//     goReachability((uintptr_t)user_data, (etcd_error *)reason);
// }
//
// static etcd_status on_reachability(etcd_client *client, etcd_context *context, int64_t interval_ms, etcd_queue *queue,
//                                    uintptr_t handle, etcd_error **error)
// {
//     return etcd_client_on_reachability(client, context, interval_ms, queue, reachability_changed, (void *)handle, drop, error);
// }
//
// static void snapshot_progress(void *user_data, uint64_t received, uint64_t remaining)
// {
//     goSnapshotProgress((uintptr_t)user_data, received, remaining);
// }
//
// static etcd_status save_snapshot(etcd_client *client, etcd_context *context, char *endpoint, char *path, uintptr_t handle,
//                                  etcd_error **error)
// {
//     etcd_status status = etcd_maintenance_snapshot(client, context, endpoint, path, snapshot_progress, (void *)handle, error);
//     drop((void *)handle);
//     return status;
// }
//
// static void log_message(void *user_data, etcd_log_level level, const char *message)
// {
//     goLogMessage((uintptr_t)user_data, level, (char *)message);
// }
//
// static etcd_status set_log(etcd_config *config, etcd_log_level level, uintptr_t handle)
// {
//     return etcd_config_set_log(config, level, log_message, (void *)handle, drop);
// }
//
// static int64_t call_dialer(void *user_data, const etcd_context *context, const char *host, int32_t port, bool tls,
//                            const char *protocol, bool *did_tls, char *message, size_t message_size)
// {
//     return goDial((uintptr_t)user_data, (etcd_context *)context, (char *)host, port, tls, (char *)protocol, did_tls, message,
//                   message_size);
// }
//
// static etcd_status set_dialer(etcd_config *config, uintptr_t handle)
// {
//     return etcd_config_set_dialer(config, call_dialer, (void *)handle, drop);
// }
import "C"

import (
	"runtime/cgo"
	"time"
)

func userData(callback any) C.uintptr_t { return C.uintptr_t(cgo.NewHandle(callback)) }

func (c *Client) onReady(future cFuture, ready func()) C.etcd_status {
	return C.on_ready(future, c.queue.c, userData(ready))
}

func (c *Client) onEnd(context cContext, ended func()) C.etcd_status {
	return C.on_end(context, c.queue.c, userData(ended))
}

func (c *Client) onReachability(context cContext, interval time.Duration, changed func(reason error), cErr cError) C.etcd_status {
	return C.on_reachability(c.c, context, milliseconds(interval), c.queue.c, userData(changed), cErr)
}

func (c *Client) saveSnapshot(context cContext, endpoint, path *C.char, progress func(snapshotProgress), cErr cError) C.etcd_status {
	return C.save_snapshot(c.c, context, endpoint, path, userData(progress), cErr)
}

func onLog(config *C.etcd_config, level LogLevel, add func(LogLevel, string)) C.etcd_status {
	return C.set_log(config, C.etcd_log_level(level), userData(add))
}

func setDialer(config *C.etcd_config, dial dialer, errors *dialErrors) C.etcd_status {
	return C.set_dialer(config, userData(dialing{dial, errors}))
}
