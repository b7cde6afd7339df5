package etcd

// #include <etcd_client.h>
import "C"

import "context"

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
		var a arguments
		defer a.free()
		cEndpoint, cPath := a.text("endpoint", endpoint), a.text("path", path)
		save := func(context cContext, cErr cError) C.etcd_status {
			return c.saveSnapshot(context, cEndpoint, cPath, func(step snapshotProgress) { replaceUnread(steps, step) }, cErr)
		}
		err = c.snapshots.run(ctx, func() error { return c.blockNow(c.waiting(ctx), &a, save) })
	}()
	for step := range steps {
		if progress != nil {
			progress(step.received, step.total)
		}
	}
	return err
}
