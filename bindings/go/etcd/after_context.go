//go:build cgo && go1.21

package etcd

import "context"

// Go 1.21 needs no goroutine for it, whose start would wake a thread for each call.
func init() {
	afterContext = func(ctx context.Context, action func()) (forget func()) {
		finished := make(chan struct{})
		stop := context.AfterFunc(ctx, func() {
			defer close(finished)
			action()
		})
		return func() {
			if !stop() {
				<-finished
			}
		}
	}
}
