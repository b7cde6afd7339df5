package client

import (
	"context"
	"fmt"
	"sync"
	"time"

	"example.org/etcd/etcd"
)

// Client is a client of one cluster, for any number of goroutines. NewKeysAPI and its siblings give it their calls.
type Client interface {
	// Sync takes the endpoints that the members advertise. The configured ones stay behind them, as a last resort.
	Sync(context.Context) error

	// AutoSync runs Sync now and at each interval. It returns when a Sync fails or the context ends.
	AutoSync(context.Context, time.Duration) error

	// Endpoints returns the URLs in use, without credentials.
	Endpoints() []string

	// SetEndpoints replaces the endpoints. After an error, the old ones stay.
	SetEndpoints(eps []string) error

	// GetVersion asks one member for its version and that of the cluster.
	GetVersion(ctx context.Context) (*Versions, error)

	// Unlike a type assertion, a method also works for a program's own type that embeds a Client.
	cluster() *cluster
}

// Versions stands in for the type of that name in go.etcd.io/etcd/api/v3/version.
type Versions struct {
	Server  string `json:"etcdserver"`
	Cluster string `json:"etcdcluster"`
}

type cluster struct {
	native    *etcd.Client
	settings  etcd.Config
	redirects redirectLimit
	seen      seenIndex

	lock     sync.Mutex
	variants map[variant]*etcd.Client
}

// New makes a client. It does not connect: that is for the first call.
func New(cfg Config) (Client, error) {
	redirects := findRedirectLimit(cfg.CheckRedirect)
	settings, err := cfg.settings(redirects)
	if err != nil {
		return nil, err
	}
	native, err := etcd.New(settings)
	if err != nil {
		return nil, err
	}
	c := &cluster{native: native, settings: settings, redirects: redirects, variants: map[variant]*etcd.Client{}}
	liveClients.add(c)
	return c, nil
}

func (c *cluster) cluster() *cluster { return c }

func (c *cluster) Sync(ctx context.Context) error {
	if err := c.native.Sync(ctx); err != nil {
		return c.translate(ctx, err)
	}
	return c.shareEndpoints()
}

func (c *cluster) AutoSync(ctx context.Context, interval time.Duration) error {
	if interval <= 0 {
		return fmt.Errorf("client: the interval of AutoSync is %v; give a positive one", interval)
	}
	due := time.NewTicker(interval)
	defer due.Stop()
	err := c.Sync(ctx)
	for err == nil {
		select {
		case <-due.C:
			err = c.Sync(ctx)
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return err
}

func (c *cluster) Endpoints() []string {
	// It fails for a closed client, and this one is never closed while it is reachable.
	endpoints, _ := c.native.Endpoints()
	return endpoints
}

func (c *cluster) SetEndpoints(eps []string) error {
	if err := checkEndpoints(eps); err != nil {
		return err
	}
	if err := c.native.SetEndpoints(eps...); err != nil {
		return err
	}
	return c.shareEndpoints()
}

func (c *cluster) GetVersion(ctx context.Context) (*Versions, error) {
	version, err := c.native.ServerVersion(ctx)
	if err != nil {
		return nil, c.translate(ctx, err)
	}
	return &Versions{Server: version.Server, Cluster: version.Cluster}, nil
}
