package client

import (
	"context"

	"example.org/etcd/etcd"
)

// A client uses the connections of its group until it needs another protocol, endpoints of its own, or a watch.

func (c *cluster) current() *etcd.Client {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.native
}

// Returns the library's client for a call. Before the first call, it makes sure of the group's protocol.
func (c *cluster) ready(ctx context.Context) (*etcd.Client, error) {
	c.lock.Lock()
	native, g, hasBegun := c.native, c.group, c.hasBegun
	c.lock.Unlock()
	if g == nil || hasBegun {
		return native, nil
	}
	isRight := g.hasRightProtocol(ctx, c.settings)
	if awaitPassedDeadline(ctx); ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if !isRight {
		openGroups.closeIf(g, func() bool { return true })
		return c.own()
	}
	c.lock.Lock()
	defer c.lock.Unlock()
	c.hasBegun = true
	return c.native, nil
}

// Leaves the group, and returns a client of the library that nobody else uses.
func (c *cluster) own() (*etcd.Client, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.former.Store(nil)
	return c.leaveGroup(etcd.New)
}

// Like own, but stays with the member, because another one may not have the client's latest writes yet.
func (c *cluster) ownForWatch() (*etcd.Client, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.leaveGroup(func(settings etcd.Config) (*etcd.Client, error) {
		c.former.Store(c.native)
		return newWithSameFirstEndpoint(settings, c.native)
	})
}

// The library shuffles the endpoints and has no way to choose the first, but a client that is rejected here has not connected.
func newWithSameFirstEndpoint(settings etcd.Config, model *etcd.Client) (*etcd.Client, error) {
	wanted, _ := model.Endpoints()
	for triesLeft := 20 * len(wanted); ; triesLeft-- {
		native, err := etcd.New(settings)
		if err != nil || triesLeft == 0 {
			return native, err
		}
		if got, _ := native.Endpoints(); len(got) == 0 || got[0] == wanted[0] {
			return native, nil
		}
		native.Close()
	}
}

// The caller holds the lock.
func (c *cluster) leaveGroup(open func(etcd.Config) (*etcd.Client, error)) (*etcd.Client, error) {
	if c.group != nil && !openGroups.closeIfAlone(c.group) {
		settings := c.settings
		if c.hasBegun {
			settings = withProtocol(settings, c.native.Protocol())
		}
		native, err := open(settings)
		if err != nil {
			return nil, err
		}
		openGroups.leave(c.group)
		c.native = native
		c.count()
	}
	c.group = nil
	return c.native, nil
}

// Says whether a client of the library is this client's own for good. It leaves a group that nobody else has joined.
func (c *cluster) claim(native *etcd.Client) bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.group != nil && openGroups.closeIfAlone(c.group) {
		c.group = nil
	}
	for _, own := range c.variants {
		if own == native {
			return true
		}
	}
	return c.group == nil && c.native == native
}

// Only a client that has opened a client of the library is a reason to collect garbage.
func (c *cluster) count() {
	if !c.isCounted {
		c.isCounted = true
		liveClients.add()
	}
}

func (c *cluster) finalize() {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.group != nil {
		openGroups.leave(c.group)
	}
	if c.isCounted {
		liveClients.remove()
	}
}
