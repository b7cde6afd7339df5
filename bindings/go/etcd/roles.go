package etcd

// #include <etcd_client.h>
import "C"

import "context"

// PermissionType is what a role may do with keys.
type PermissionType int32

const (
	PermRead      PermissionType = C.ETCD_READ
	PermWrite     PermissionType = C.ETCD_WRITE
	PermReadWrite PermissionType = C.ETCD_READ_WRITE
)

// Permission is a range of keys and what a role may do with it.
type Permission struct {
	Key, RangeEnd string // as for RoleGrantPermission
	Type          PermissionType
}

// RoleAdd adds a role without permissions.
func (c *Client) RoleAdd(ctx context.Context, role string) error {
	var a arguments
	defer a.free()
	cRole := a.text("role", role)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_role_add_async(c.c, context, cRole)
	})
}

// RoleDelete removes a role.
func (c *Client) RoleDelete(ctx context.Context, role string) error {
	var a arguments
	defer a.free()
	cRole := a.text("role", role)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_role_remove_async(c.c, context, cRole)
	})
}

// RoleList lists all roles.
func (c *Client) RoleList(ctx context.Context) ([]string, error) {
	return c.names(ctx, func(context cContext) cFuture { return C.etcd_auth_role_list_async(c.c, context) })
}

// RoleGrantPermission grants a permission on the keys from key up to but excluding end. An empty end means only key; see also
// GetPrefixRangeEnd. The namespace does not apply. It speaks v3: if the cluster also serves v2, add the role with Config.Protocol 3.
func (c *Client) RoleGrantPermission(ctx context.Context, role, key, end string, permission PermissionType) error {
	var a arguments
	defer a.free()
	cRole := a.text("role", role)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_role_grant_range_async(c.c, context, cRole, a.copy(key), size(key), a.copy(end), size(end),
			C.etcd_permission(permission))
	})
}

// RoleRevokePermission revokes the permission on exactly this range.
func (c *Client) RoleRevokePermission(ctx context.Context, role, key, end string) error {
	var a arguments
	defer a.free()
	cRole := a.text("role", role)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_role_revoke_range_async(c.c, context, cRole, a.copy(key), size(key), a.copy(end), size(end))
	})
}

// RolePermissions lists the ranges of a role of v3, ordered by key.
func (c *Client) RolePermissions(ctx context.Context, role string) ([]Permission, error) {
	var a arguments
	defer a.free()
	cRole := a.text("role", role)
	var ranges *C.etcd_ranges
	err := c.call(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_role_ranges_async(c.c, context, cRole)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_ranges(future, &ranges, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_ranges_free(ranges)
	var permissions []Permission
	for i := range C.etcd_ranges_len(ranges) {
		var keyLen, endLen C.size_t
		key, end := C.etcd_ranges_key(ranges, i, &keyLen), C.etcd_ranges_range_end(ranges, i, &endLen)
		permissions = append(permissions, Permission{
			Key:      string(goBytes(key, keyLen)),
			RangeEnd: string(goBytes(end, endLen)),
			Type:     PermissionType(C.etcd_ranges_permission(ranges, i)),
		})
	}
	return permissions, nil
}

// RoleGrantKeys grants a permission for the keys API. A pattern is a key, or a prefix that ends in "*".
func (c *Client) RoleGrantKeys(ctx context.Context, role string, permission PermissionType, patterns ...string) error {
	var a arguments
	defer a.free()
	cRole, cPatterns := a.text("role", role), a.list("patterns", patterns)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_role_grant_kv_async(c.c, context, cRole, cPatterns, C.etcd_permission(permission))
	})
}

// RoleRevokeKeys revokes what RoleGrantKeys granted.
func (c *Client) RoleRevokeKeys(ctx context.Context, role string, permission PermissionType, patterns ...string) error {
	var a arguments
	defer a.free()
	cRole, cPatterns := a.text("role", role), a.list("patterns", patterns)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_role_revoke_kv_async(c.c, context, cRole, cPatterns, C.etcd_permission(permission))
	})
}

// RoleKeys lists the patterns of the keys API that a role may read and write.
func (c *Client) RoleKeys(ctx context.Context, role string) (read, write []string, err error) {
	var a arguments
	defer a.free()
	cRole := a.text("role", role)
	if a.err != nil {
		return nil, nil, a.err
	}
	var cRead, cWrite *C.etcd_strings
	err = c.do(ctx, func(context cContext) cFuture {
		return C.etcd_auth_role_get_async(c.c, context, cRole)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_prefixes(future, &cRead, &cWrite, cErr)
	})
	if err != nil {
		return nil, nil, err
	}
	defer C.etcd_strings_free(cRead)
	defer C.etcd_strings_free(cWrite)
	return goStrings(cRead), goStrings(cWrite), nil
}
