package etcd

// #include <etcd_client.h>
import "C"

// OpOption is an option of a get, put, delete or watch. A call fails with ErrInvalidArgument if an option does not apply to it.
type OpOption struct {
	name string
	// These ignore the status of their setter: the C options remember it, and the call reports it.
	get     func(getOptions, *arguments)
	put     func(putOptions, *arguments)
	delete  func(deleteOptions, *arguments)
	watcher func(watcherOptions, *arguments)
	fence   func(*arguments) *C.etcd_lock // of Update and Transact
}

type (
	getOptions     = *C.etcd_kv_get_options
	putOptions     = *C.etcd_kv_put_options
	deleteOptions  = *C.etcd_kv_delete_options
	watcherOptions = *C.etcd_kv_watcher_options
)

func (a *arguments) getOptions(options []OpOption) getOptions {
	if len(options) == 0 {
		return nil
	}
	c := C.etcd_kv_get_options_new()
	a.frees = append(a.frees, func() { C.etcd_kv_get_options_free(c) })
	for _, option := range options {
		if option.get == nil {
			a.refuse(option.name + ": is not an option of a get")
			break
		}
		option.get(c, a)
	}
	return c
}

func (a *arguments) putOptions(options []OpOption) putOptions {
	if len(options) == 0 {
		return nil
	}
	c := C.etcd_kv_put_options_new()
	a.frees = append(a.frees, func() { C.etcd_kv_put_options_free(c) })
	for _, option := range options {
		if option.put == nil {
			a.refuse(option.name + ": is not an option of a put")
			break
		}
		option.put(c, a)
	}
	return c
}

func (a *arguments) deleteOptions(options []OpOption) deleteOptions {
	if len(options) == 0 {
		return nil
	}
	c := C.etcd_kv_delete_options_new()
	a.frees = append(a.frees, func() { C.etcd_kv_delete_options_free(c) })
	for _, option := range options {
		if option.delete == nil {
			a.refuse(option.name + ": is not an option of a delete")
			break
		}
		option.delete(c, a)
	}
	return c
}

func (a *arguments) fence(options []OpOption) (lock *C.etcd_lock) {
	for _, option := range options {
		if option.fence == nil {
			a.refuse(option.name + ": is not an option of Update or Transact")
			break
		}
		lock = option.fence(a)
	}
	return lock
}

func (a *arguments) watcherOptions(options []OpOption) watcherOptions {
	c := C.etcd_kv_watcher_options_new()
	a.frees = append(a.frees, func() { C.etcd_kv_watcher_options_free(c) })
	for _, option := range options {
		if option.watcher == nil {
			a.refuse(option.name + ": is not an option of a watcher")
			break
		}
		option.watcher(c, a)
	}
	return c
}
