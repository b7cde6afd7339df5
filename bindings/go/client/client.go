package client

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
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
	settings  etcd.Config
	redirects redirectLimit

	former atomic.Pointer[etcd.Client] // the group's client, from leaving it for a watch until native has surely connected

	lock      sync.Mutex
	native    *etcd.Client
	group     *group // nil once native is this client's own
	hasBegun  bool   // it has made a call, so the protocol of native is its own choice
	isCounted bool   // in liveClients
	variants  map[variant]*etcd.Client
}

// New makes a client. It does not connect: that is for the first call.
func New(cfg Config) (Client, error) {
	redirects := findRedirectLimit(cfg.CheckRedirect)
	settings, err := cfg.settings(redirects)
	if err != nil {
		return nil, err
	}
	g, isNew, err := openGroups.join(likenessOf(settings, cfg.Transport), settings)
	if err != nil {
		return nil, err
	}
	c := &cluster{native: g.native, group: g, settings: settings, redirects: redirects, variants: map[variant]*etcd.Client{}}
	if isNew {
		c.count()
	}
	runtime.SetFinalizer(c, (*cluster).finalize)
	return c, nil
}

func (c *cluster) cluster() *cluster { return c }

func (c *cluster) Sync(ctx context.Context) error {
	native, err := c.own()
	if err != nil {
		return err
	}
	if err := native.Sync(ctx); err != nil {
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
	endpoints, _ := c.current().Endpoints()
	return endpoints
}

func (c *cluster) SetEndpoints(eps []string) error {
	if err := checkEndpoints(eps); err != nil {
		return err
	}
	native, err := c.own()
	if err != nil {
		return err
	}
	if err := native.SetEndpoints(eps...); err != nil {
		return err
	}
	return c.shareEndpoints()
}

func (c *cluster) GetVersion(ctx context.Context) (*Versions, error) {
	version, err := fetch(ctx, c, (*etcd.Client).ServerVersion)
	if err != nil {
		return nil, err
	}
	return &Versions{Server: version.Server, Cluster: version.Cluster}, nil
}
