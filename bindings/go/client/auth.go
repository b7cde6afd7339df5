package client

import (
	"context"

	"example.org/etcd/etcd"
)

// AuthAPI turns the cluster's authentication on and off.
type AuthAPI interface {
	// Enable needs the user root to exist.
	Enable(ctx context.Context) error

	// Disable keeps the users and roles.
	Disable(ctx context.Context) error
}

// NewAuthAPI returns the client's switch for authentication.
func NewAuthAPI(c Client) AuthAPI { return &authAPI{c} }

type authAPI struct{ client Client }

func (api *authAPI) Enable(ctx context.Context) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.AuthEnable(ctx) })
}

func (api *authAPI) Disable(ctx context.Context) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.AuthDisable(ctx) })
}
