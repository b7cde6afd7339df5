package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"time"
)

// LeaseID names a lease.
type LeaseID int64

// Lease ends after its TTL unless it is renewed, and its keys end with it. A Session renews one by itself.
type Lease struct {
	ID         LeaseID
	TTL        time.Duration // what was left
	GrantedTTL time.Duration
	Keys       [][]byte // only from TimeToLive
}

// Grant makes a lease. The TTL, such as 10*time.Second, is rounded up to seconds and to the server's minimum.
func (c *Client) Grant(ctx context.Context, ttl time.Duration) (*Lease, error) {
	return c.GrantWithID(ctx, ttl, 0)
}

// GrantWithID is like Grant, with an id that the caller chooses. It fails with LeaseExists if that is taken.
func (c *Client) GrantWithID(ctx context.Context, ttl time.Duration, id LeaseID) (*Lease, error) {
	var a arguments
	cTTL := a.ttl(ttl)
	if a.err != nil {
		return nil, a.err
	}
	return c.lease(ctx, func(context cContext, granted, left *C.int64_t, cErr cError) C.etcd_status {
		return C.etcd_lease_grant(c.c, context, cTTL, C.int64_t(id), granted, left, cErr)
	}, func(context cContext) cFuture { return C.etcd_lease_grant_async(c.c, context, cTTL, C.int64_t(id)) })
}

// KeepAliveOnce renews a lease, or fails with LeaseNotFound.
func (c *Client) KeepAliveOnce(ctx context.Context, id LeaseID) (*Lease, error) {
	return c.lease(ctx, func(context cContext, renewed, left *C.int64_t, cErr cError) C.etcd_status {
		*renewed = C.int64_t(id)
		return C.etcd_lease_keep_alive(c.c, context, C.int64_t(id), left, cErr)
	}, func(context cContext) cFuture { return C.etcd_lease_keep_alive_async(c.c, context, C.int64_t(id)) })
}

// Revoke ends a lease and deletes its keys, or fails with LeaseNotFound.
func (c *Client) Revoke(ctx context.Context, id LeaseID) error {
	return c.blockIfAlone(ctx, &arguments{}, func(context cContext, cErr cError) C.etcd_status {
		return C.etcd_lease_revoke(c.c, context, C.int64_t(id), cErr)
	}, func(context cContext) cFuture {
		return C.etcd_lease_revoke_async(c.c, context, C.int64_t(id))
	}, takeStatus)
}

// TimeToLive reads how long a lease lasts, or fails with LeaseNotFound.
func (c *Client) TimeToLive(ctx context.Context, id LeaseID, withKeys bool) (*Lease, error) {
	var info *C.etcd_lease_info
	err := c.do(ctx, func(context cContext) cFuture {
		return C.etcd_lease_get_async(c.c, context, C.int64_t(id), flag(withKeys))
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_lease_info(future, &info, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_lease_info_free(info)
	lease := &Lease{ID: id, TTL: duration(C.etcd_lease_info_ttl_ms(info)), GrantedTTL: duration(C.etcd_lease_info_granted_ttl_ms(info))}
	for i := range C.etcd_lease_info_key_count(info) {
		var length C.size_t
		key := C.etcd_lease_info_key(info, i, &length)
		lease.Keys = append(lease.Keys, goBytes(key, length))
	}
	return lease, nil
}

// Leases lists all leases, as the member that answers knows them.
func (c *Client) Leases(ctx context.Context) ([]LeaseID, error) {
	var list *C.etcd_leases
	err := c.do(ctx, func(context cContext) cFuture {
		return C.etcd_lease_list_async(c.c, context)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_leases(future, &list, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_leases_free(list)
	ids := make([]LeaseID, C.etcd_leases_len(list))
	for i := range ids {
		ids[i] = LeaseID(C.etcd_leases_get(list, C.size_t(i)))
	}
	return ids, nil
}

func (c *Client) lease(ctx context.Context, block func(context cContext, id, ttl *C.int64_t, cErr cError) C.etcd_status,
	begin func(cContext) cFuture) (*Lease, error) {
	var id, ttl C.int64_t
	err := c.blockIfAlone(ctx, &arguments{}, func(context cContext, cErr cError) C.etcd_status {
		return block(context, &id, &ttl, cErr)
	}, begin, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_lease(future, &id, &ttl, cErr)
	})
	if err != nil {
		return nil, err
	}
	return &Lease{ID: LeaseID(id), TTL: duration(ttl), GrantedTTL: duration(ttl)}, nil
}

// In clientv3 a TTL is a number of seconds. Such a constant compiles here too, and would give the shortest lease.
func (a *arguments) ttl(ttl time.Duration) C.int64_t {
	if ttl != 0 && ttl < time.Millisecond {
		a.refuse("ttl: " + ttl.String() + " is less than a millisecond; write it like 10*time.Second")
	}
	return milliseconds(ttl)
}
