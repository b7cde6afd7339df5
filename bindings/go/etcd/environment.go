package etcd

// #include <etcd_client.h>
import "C"

import "strings"

// FromEnv is like New, but takes what config leaves empty from the variables of etcdctl: ETCDCTL_ENDPOINTS (or else
// ETCD_ENDPOINTS), ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_USER, ETCDCTL_PASSWORD, ETCDCTL_DIAL_TIMEOUT and the others of
// etcd_config_read_env. The error for a bad value names its variable. With ETCDCTL_DISCOVERY_SRV, it waits for DNS.
//
// An endpoint without a scheme uses http, as in etcdctl, unless there is a TLS setting or another endpoint uses https.
// A certificate in config replaces both ETCDCTL_CERT and ETCDCTL_KEY. A Username without a Password needs ETCDCTL_PASSWORD.
// ETCDCTL_COMMAND_TIMEOUT limits no call: only its context does.
func FromEnv(config Config) (*Client, error) {
	c, err := config.c()
	if err != nil {
		return nil, err
	}
	defer C.etcd_config_free(c)
	if err := config.readEnv(c); err != nil {
		return nil, err
	}
	return newClient(config, c)
}

func (config Config) readEnv(c *C.etcd_config) error {
	var a arguments
	defer a.free()
	flags := a.list("settings", config.flags())
	if a.err != nil {
		return a.err
	}
	var cErr *C.etcd_error
	if status := C.etcd_config_read_env(c, flags, &cErr); status != C.ETCD_OK {
		return failure(status, cErr)
	}
	if config.ServerName == "" {
		return nil
	}
	// Once more, because a secure discovery sets it too.
	return failure(C.etcd_config_set_server_name(c, a.copy(config.ServerName)), nil)
}

// The flags of etcdctl that keep variables from replacing or extending the given settings. An empty one hides its variable.
func (config Config) flags() (flags []string) {
	if len(config.Endpoints) > 0 {
		// Not empty, because ETCD_ENDPOINTS would apply then.
		flags = append(flags, "--endpoints="+strings.Join(config.Endpoints, ","), "--discovery-srv=")
	}
	if config.Token != "" {
		flags = append(flags, "--user=")
	} else if config.Username != "" {
		flags = append(flags, "--user="+config.Username)
	}
	if config.Password != "" {
		flags = append(flags, "--password="+config.Password)
	}
	if config.ConnectTimeout != 0 {
		flags = append(flags, "--dial-timeout=")
	}
	if config.CAFile != "" || config.CAPEM != nil {
		flags = append(flags, "--cacert=")
	}
	if config.CertFile != "" || len(config.CertPEM) > 0 {
		flags = append(flags, "--cert=", "--key=")
	}
	if config.InsecureSkipVerify {
		flags = append(flags, "--insecure-skip-tls-verify=")
	}
	return flags
}
