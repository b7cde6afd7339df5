package client

import (
	"context"

	"example.org/etcd/etcd"
)

// User is a user with the names of its roles. The calls fill only User and Roles.
type User struct {
	User     string   `json:"user"`
	Password string   `json:"password,omitempty"`
	Roles    []string `json:"roles"`
	Grant    []string `json:"grant,omitempty"`
	Revoke   []string `json:"revoke,omitempty"`
}

// UserRoles is a user with its whole roles, as in the JSON of etcd v2. No call returns it.
type UserRoles struct {
	User  string `json:"user"`
	Roles []Role `json:"roles"`
}

// AuthUserAPI has the calls about users. Those that change a user return it with that change.
type AuthUserAPI interface {
	// AddUser fails if the user exists.
	AddUser(ctx context.Context, username string, password string) error
	RemoveUser(ctx context.Context, username string) error
	GetUser(ctx context.Context, username string) (*User, error)
	GrantUser(ctx context.Context, username string, roles []string) (*User, error)
	RevokeUser(ctx context.Context, username string, roles []string) (*User, error)
	// ChangePassword fails if the user does not exist.
	ChangePassword(ctx context.Context, username string, password string) (*User, error)
	ListUsers(ctx context.Context) ([]string, error)
}

// NewAuthUserAPI returns the client's calls about users.
func NewAuthUserAPI(c Client) AuthUserAPI { return &usersAPI{c} }

type usersAPI struct{ client Client }

func (api *usersAPI) AddUser(ctx context.Context, username string, password string) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.UserAdd(ctx, username, password) })
}

func (api *usersAPI) RemoveUser(ctx context.Context, username string) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.UserDelete(ctx, username) })
}

func (api *usersAPI) GetUser(ctx context.Context, username string) (*User, error) {
	var roles []string
	err := run(ctx, api.client, func(native *etcd.Client) (err error) {
		roles, err = native.UserRoles(ctx, username)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &User{User: username, Roles: roles}, nil
}

func (api *usersAPI) GrantUser(ctx context.Context, username string, roles []string) (*User, error) {
	return api.change(ctx, username, func(native *etcd.Client, user *User) error {
		user.Roles = with(user.Roles, roles)
		return native.UserGrantRole(ctx, username, roles...)
	})
}

func (api *usersAPI) RevokeUser(ctx context.Context, username string, roles []string) (*User, error) {
	return api.change(ctx, username, func(native *etcd.Client, user *User) error {
		user.Roles = without(user.Roles, roles)
		return native.UserRevokeRole(ctx, username, roles...)
	})
}

func (api *usersAPI) ChangePassword(ctx context.Context, username string, password string) (*User, error) {
	return api.change(ctx, username, func(native *etcd.Client, _ *User) error {
		return native.UserChangePassword(ctx, username, password)
	})
}

func (api *usersAPI) ListUsers(ctx context.Context) ([]string, error) {
	return fetch(ctx, api.client, (*etcd.Client).UserList)
}

// The read comes first, because the change may take away the caller's own access.
func (api *usersAPI) change(ctx context.Context, username string, apply func(*etcd.Client, *User) error) (*User, error) {
	user, err := api.GetUser(ctx, username)
	if err != nil {
		return nil, err
	}
	if err := run(ctx, api.client, func(native *etcd.Client) error { return apply(native, user) }); err != nil {
		return nil, err
	}
	return user, nil
}
