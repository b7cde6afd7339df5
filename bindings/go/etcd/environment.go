package etcd

// #include <etcd_client.h>
import "C"

import "context"

// FromEnv is like New, but takes what config leaves empty from the variables of etcdctl: ETCDCTL_ENDPOINTS (or else
// ETCD_ENDPOINTS), ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_USER, ETCDCTL_PASSWORD, ETCDCTL_DIAL_TIMEOUT and the others of
// etcd_config_read_env. The error for a bad value names its variable. With ETCDCTL_DISCOVERY_SRV, it waits for DNS.
//
// An endpoint without a scheme uses http, as in etcdctl, unless there is a TLS setting or another endpoint uses https.
// A certificate in config replaces both ETCDCTL_CERT and ETCDCTL_KEY. A Username without a Password gets ETCDCTL_PASSWORD.
// ETCDCTL_COMMAND_TIMEOUT limits no call: only its context and Config.RequestTimeout do. It does limit each request of KV.GetMany
// and KV.PutMany, if their context has no deadline.
func FromEnv(config Config) (*Client, error) { return open(config, true) }

func fillFromEnv(c *C.etcd_config) error {
	return lookups.run(context.Background(), func() error {
		var cErr *C.etcd_error
		status := C.etcd_config_fill_from_env(c, nil, &cErr)
		return failure(status, cErr)
	})
}
