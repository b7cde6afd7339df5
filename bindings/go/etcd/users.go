package etcd

// #include <etcd_client.h>
import "C"

import "context"

// AuthEnable enables authentication. The user root must exist.
func (c *Client) AuthEnable(ctx context.Context) error {
	return c.run(ctx, &arguments{}, func(context cContext) cFuture {
		return C.etcd_auth_enable_async(c.c, context)
	})
}

// AuthDisable disables authentication, and keeps users and roles.
func (c *Client) AuthDisable(ctx context.Context) error {
	return c.run(ctx, &arguments{}, func(context cContext) cFuture {
		return C.etcd_auth_disable_async(c.c, context)
	})
}

// AuthStatus says whether authentication is enabled.
func (c *Client) AuthStatus(ctx context.Context) (bool, error) {
	var enabled C.bool
	err := c.do(ctx, func(context cContext) cFuture {
		return C.etcd_auth_status_async(c.c, context)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_bool(future, &enabled, cErr)
	})
	return bool(enabled), err
}

// AuthRevision rises with each change to the users and roles of v3. Before etcd 3.5 it fails with ErrUnsupported.
func (c *Client) AuthRevision(ctx context.Context) (uint64, error) {
	var revision C.uint64_t
	err := c.do(ctx, func(context cContext) cFuture {
		return C.etcd_auth_revision_async(c.c, context)
	}, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_auth_revision(future, &revision, cErr)
	})
	return uint64(revision), err
}

// UserAdd adds a user, and fails if the user exists.
func (c *Client) UserAdd(ctx context.Context, user, password string) error {
	var a arguments
	defer a.free()
	cUser, cPassword := a.text("user", user), a.text("password", password)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_user_add_async(c.c, context, cUser, cPassword)
	})
}

// UserAddWithoutPassword adds a user of v3 who logs in with a certificate that has this common name.
func (c *Client) UserAddWithoutPassword(ctx context.Context, user string) error {
	var a arguments
	defer a.free()
	cUser := a.text("user", user)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_user_add_without_password_async(c.c, context, cUser)
	})
}

// UserChangePassword changes the password of an existing user.
func (c *Client) UserChangePassword(ctx context.Context, user, password string) error {
	var a arguments
	defer a.free()
	cUser, cPassword := a.text("user", user), a.text("password", password)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_user_change_password_async(c.c, context, cUser, cPassword)
	})
}

// UserDelete removes a user.
func (c *Client) UserDelete(ctx context.Context, user string) error {
	var a arguments
	defer a.free()
	cUser := a.text("user", user)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_user_remove_async(c.c, context, cUser)
	})
}

// UserGrantRole grants roles to a user.
func (c *Client) UserGrantRole(ctx context.Context, user string, roles ...string) error {
	var a arguments
	defer a.free()
	cUser, cRoles := a.text("user", user), a.list("roles", roles)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_user_grant_async(c.c, context, cUser, cRoles)
	})
}

// UserRevokeRole revokes roles from a user.
func (c *Client) UserRevokeRole(ctx context.Context, user string, roles ...string) error {
	var a arguments
	defer a.free()
	cUser, cRoles := a.text("user", user), a.list("roles", roles)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_auth_user_revoke_async(c.c, context, cUser, cRoles)
	})
}

// UserRoles lists the roles of a user.
func (c *Client) UserRoles(ctx context.Context, user string) ([]string, error) {
	var a arguments
	defer a.free()
	cUser := a.text("user", user)
	if a.err != nil {
		return nil, a.err
	}
	return c.names(ctx, func(context cContext) cFuture { return C.etcd_auth_user_get_async(c.c, context, cUser) })
}

// UserList lists all users.
func (c *Client) UserList(ctx context.Context) ([]string, error) {
	return c.names(ctx, func(context cContext) cFuture { return C.etcd_auth_user_list_async(c.c, context) })
}

func (c *Client) names(ctx context.Context, begin func(cContext) cFuture) ([]string, error) {
	var list *C.etcd_strings
	err := c.do(ctx, begin, func(future cFuture, cErr cError) C.etcd_status {
		return C.etcd_future_take_strings(future, &list, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_strings_free(list)
	return goStrings(list), nil
}
