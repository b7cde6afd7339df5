package etcd

// #include <etcd_client.h>
//
// void goSnapshotProgress(uintptr_t handle, uint64_t received, uint64_t remaining);
//
// static void progress(void *user_data, uint64_t received, uint64_t remaining)
// {
//     goSnapshotProgress((uintptr_t)user_data, received, remaining);
// }
//
// static etcd_status save_snapshot(etcd_client *client, etcd_context *context, char *endpoint, char *path, uintptr_t handle,
//                                  etcd_error **error)
// {
//     return etcd_maintenance_snapshot(client, context, endpoint, path, progress, (void *)handle, error);
// }
import "C"

import (
	"context"
	"runtime/cgo"
)

type snapshotProgress struct{ received, total int64 }

// SaveSnapshot saves one member's database for `etcdutl snapshot restore`. After a failure, path is as it was.
//
// progress may be nil. It gets numbers of bytes, in the calling goroutine. If it is slow it skips steps, but not the last.
func (c *Client) SaveSnapshot(ctx context.Context, endpoint, path string, progress func(received, total int64)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the transfer if progress panics
	steps := make(chan snapshotProgress, 1)
	var err error
	go func() {
		defer close(steps)
		handle := cgo.NewHandle(steps)
		defer handle.Delete()
		var a arguments
		defer a.free()
		cEndpoint, cPath := a.text("endpoint", endpoint), a.text("path", path)
		err = c.block(c.waiting(ctx), &a, func(context cContext, cErr cError) C.etcd_status {
			return C.save_snapshot(c.c, context, cEndpoint, cPath, C.uintptr_t(handle), cErr)
		})
	}()
	for step := range steps {
		if progress != nil {
			progress(step.received, step.total)
		}
	}
	return err
}
