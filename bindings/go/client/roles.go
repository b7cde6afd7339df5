package client

import (
	"context"
	"fmt"

	"example.org/etcd/etcd"
)

// Role is a role with its permissions. The calls fill only Role and Permissions.
type Role struct {
	Role        string       `json:"role"`
	Permissions Permissions  `json:"permissions"`
	Grant       *Permissions `json:"grant,omitempty"`
	Revoke      *Permissions `json:"revoke,omitempty"`
}

// Permissions has patterns in KV.Read and KV.Write. A pattern is a key, or a prefix that ends in "*".
type Permissions struct {
	KV patterns `json:"kv"`
}

type patterns struct {
	Read  []string `json:"read"`
	Write []string `json:"write"`
}

// PermissionType is what a role may do with keys.
type PermissionType int

const (
	ReadPermission PermissionType = iota
	WritePermission
	ReadWritePermission
)

var nativePermissions = map[PermissionType]etcd.PermissionType{
	ReadPermission: etcd.PermRead, WritePermission: etcd.PermWrite, ReadWritePermission: etcd.PermReadWrite,
}

// AuthRoleAPI has the calls about roles. Those that change a role return it with that change.
type AuthRoleAPI interface {
	AddRole(ctx context.Context, role string) error
	RemoveRole(ctx context.Context, role string) error
	GetRole(ctx context.Context, role string) (*Role, error)
	GrantRoleKV(ctx context.Context, role string, prefixes []string, permType PermissionType) (*Role, error)
	RevokeRoleKV(ctx context.Context, role string, prefixes []string, permType PermissionType) (*Role, error)
	ListRoles(ctx context.Context) ([]string, error)
}

// NewAuthRoleAPI returns the client's calls about roles.
func NewAuthRoleAPI(c Client) AuthRoleAPI { return &rolesAPI{c} }

type rolesAPI struct{ client Client }

func (api *rolesAPI) AddRole(ctx context.Context, role string) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.RoleAdd(ctx, role) })
}

func (api *rolesAPI) RemoveRole(ctx context.Context, role string) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.RoleDelete(ctx, role) })
}

func (api *rolesAPI) GetRole(ctx context.Context, role string) (*Role, error) {
	var read, write []string
	err := run(ctx, api.client, func(native *etcd.Client) (err error) {
		read, write, err = native.RoleKeys(ctx, role)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &Role{Role: role, Permissions: Permissions{patterns{read, write}}}, nil
}

func (api *rolesAPI) GrantRoleKV(ctx context.Context, role string, prefixes []string, permType PermissionType) (*Role, error) {
	return api.change(ctx, role, prefixes, permType, (*etcd.Client).RoleGrantKeys, with)
}

func (api *rolesAPI) RevokeRoleKV(ctx context.Context, role string, prefixes []string, permType PermissionType) (*Role, error) {
	return api.change(ctx, role, prefixes, permType, (*etcd.Client).RoleRevokeKeys, without)
}

func (api *rolesAPI) ListRoles(ctx context.Context) ([]string, error) {
	return fetch(ctx, api.client, (*etcd.Client).RoleList)
}

// The read comes first, because its failure would otherwise hide that the change was made.
func (api *rolesAPI) change(ctx context.Context, name string, prefixes []string, permType PermissionType,
	send func(*etcd.Client, context.Context, string, etcd.PermissionType, ...string) error,
	combine func(old, given []string) []string) (*Role, error) {
	permission, known := nativePermissions[permType]
	if !known {
		return nil, fmt.Errorf("client: the permission type for the role %q is %d; use ReadPermission, WritePermission or "+
			"ReadWritePermission", name, permType)
	}
	role, err := api.GetRole(ctx, name)
	if err != nil {
		return nil, err
	}
	err = run(ctx, api.client, func(native *etcd.Client) error { return send(native, ctx, name, permission, prefixes...) })
	if err != nil {
		return nil, err
	}
	kv := &role.Permissions.KV
	if permType != WritePermission {
		kv.Read = combine(kv.Read, prefixes)
	}
	if permType != ReadPermission {
		kv.Write = combine(kv.Write, prefixes)
	}
	return role, nil
}
