package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"time"
)

// ServerVersion has the versions of a server and of its cluster.
type ServerVersion struct{ Server, Cluster string }

// ServerVersion asks the server that answers first.
func (c *Client) ServerVersion(ctx context.Context) (ServerVersion, error) {
	var version *C.etcd_server_version
	err := c.do(ctx, func(context *C.etcd_context) *C.etcd_future {
		return C.etcd_client_version_async(c.c, context)
	}, func(future *C.etcd_future, cErr **C.etcd_error) C.etcd_status {
		return C.etcd_future_take_version(future, &version, cErr)
	})
	if err != nil {
		return ServerVersion{}, err
	}
	defer C.etcd_server_version_free(version)
	return ServerVersion{
		Server:  C.GoString(C.etcd_server_version_server(version)),
		Cluster: C.GoString(C.etcd_server_version_cluster(version)),
	}, nil
}

// Healthy says whether the member at an endpoint has a leader and can commit; "" asks the first that answers.
func (c *Client) Healthy(ctx context.Context, endpoint string) (bool, error) {
	var a arguments
	defer a.free()
	cEndpoint := a.optional("endpoint", endpoint)
	if a.err != nil {
		return false, a.err
	}
	var healthy C.bool
	err := c.do(ctx, func(context *C.etcd_context) *C.etcd_future {
		return C.etcd_client_health_async(c.c, context, cEndpoint)
	}, func(future *C.etcd_future, cErr **C.etcd_error) C.etcd_status {
		return C.etcd_future_take_bool(future, &healthy, cErr)
	})
	return bool(healthy), err
}

// Sync takes the endpoints that the cluster advertises.
func (c *Client) Sync(ctx context.Context) error {
	return c.do(ctx, func(context *C.etcd_context) *C.etcd_future {
		return C.etcd_client_sync_async(c.c, context)
	}, func(future *C.etcd_future, cErr **C.etcd_error) C.etcd_status {
		return C.etcd_future_take(future, cErr)
	})
}

// Protocol is the API of etcd that the client speaks: 2 or 3, and 0 as long as no call has found out.
func (c *Client) Protocol() int {
	if !c.enter() {
		return 0
	}
	defer c.calls.Done()
	return int(C.etcd_client_protocol(c.c))
}

// Endpoints are the URLs in the order in which they are tried.
func (c *Client) Endpoints() ([]string, error) {
	if !c.enter() {
		return nil, statusError(ErrClosed)
	}
	defer c.calls.Done()
	var list *C.etcd_strings
	var cErr *C.etcd_error
	status := C.etcd_client_endpoints(c.c, &list, &cErr)
	if err := failure(status, cErr); err != nil {
		return nil, err
	}
	defer C.etcd_strings_free(list)
	return goStrings(list), nil
}

// SetEndpoints replaces the endpoints.
func (c *Client) SetEndpoints(endpoints ...string) error {
	var a arguments
	defer a.free()
	list := a.list("endpoints", endpoints)
	return c.direct(&a, func(cErr cError) C.etcd_status {
		return C.etcd_client_set_endpoints(c.c, list, cErr)
	})
}

// StartAutoSync runs Sync in the background, now and after each interval.
func (c *Client) StartAutoSync(interval time.Duration) error {
	return c.direct(&arguments{}, func(cErr cError) C.etcd_status {
		return C.etcd_client_start_auto_sync(c.c, milliseconds(interval), cErr)
	})
}

// StopAutoSync ends what StartAutoSync began.
func (c *Client) StopAutoSync() error {
	return c.direct(&arguments{}, func(cError) C.etcd_status { return C.etcd_client_stop_auto_sync(c.c) })
}

// Stats returns statistics of etcd v2 as JSON. The kind is "self", "store" or "leader".
func (c *Client) Stats(ctx context.Context, kind string) ([]byte, error) {
	var a arguments
	defer a.free()
	cKind := a.text("kind", kind)
	if a.err != nil {
		return nil, a.err
	}
	var text *C.char
	var length C.size_t
	err := c.do(ctx, func(context cContext) cFuture {
		return C.etcd_client_stats_async(c.c, context, cKind)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_string(future, &text, &length, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_string_free(text)
	return goBytes(text, length), nil
}

// The lookups of SRV records belong to no client.
var lookups = make(semaphore, mostBlockingCalls)

// DiscoverSRV finds endpoints in the SRV records of a domain. The service name may be empty. Without name servers, such as
// "10.0.0.1:53", it asks those of the system.
func DiscoverSRV(ctx context.Context, domain, serviceName string, nameServers ...string) ([]string, error) {
	var a arguments
	defer a.free()
	cDomain, cService, servers := a.text("domain", domain), a.text("service name", serviceName), a.list("name servers", nameServers)
	if a.err != nil {
		return nil, a.err
	}
	var list *C.etcd_strings
	lookUp := func(context cContext, cErr cError) C.etcd_status {
		if len(nameServers) == 0 {
			return C.etcd_discover_srv(context, cDomain, cService, &list, cErr)
		}
		return C.etcd_discover_srv_at(context, servers, cDomain, cService, &list, cErr)
	}
	err := lookups.run(ctx, func() error { return blockUntil(ctx, lookUp) })
	if err != nil {
		return nil, err
	}
	defer C.etcd_strings_free(list)
	return goStrings(list), nil
}
