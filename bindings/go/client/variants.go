package client

import (
	"context"

	"example.org/etcd/etcd"
)

// A variant has what a program may choose after New, although the library fixes it for a whole client.
type variant struct {
	urlPath string
	addLog  bool // a debug log that was always on would slow down every call
}

// Returns the client for the keys below a URL path.
func (c *cluster) nativeFor(ctx context.Context, urlPath string) (*etcd.Client, error) {
	wanted := variant{urlPath: urlPath, addLog: debugging.Load() && c.settings.Log == nil}
	if urlPath == usualPrefix {
		if native, err := c.ready(ctx); err != nil || !wanted.addLog {
			return native, err
		}
	}
	return c.variant(wanted)
}

func (c *cluster) variant(wanted variant) (*etcd.Client, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.variants[wanted] == nil {
		native, err := etcd.New(c.settingsFor(wanted))
		if err != nil {
			return nil, err
		}
		c.variants[wanted] = native
		c.count()
	}
	return c.variants[wanted], nil
}

func (c *cluster) settingsFor(wanted variant) etcd.Config {
	settings := c.settings
	settings.Endpoints, _ = c.native.Endpoints()
	if wanted.urlPath != usualPrefix {
		// Over v3 the path would be ignored, and the calls would reach other keys than the program means.
		settings.KeysPrefix, settings.Protocol = wanted.urlPath, 2
		if settings.Settings = copyMap(settings.Settings); settings.Settings["keys_prefix"] == "" {
			delete(settings.Settings, "keys_prefix") // ETCD_CLIENT_SETTINGS puts an empty one here, where it would win over the field.
		}
	} else if settings.Protocol == 0 {
		settings = withProtocol(settings, c.native.Protocol())
	}
	if wanted.addLog {
		settings.Log, settings.LogLevel = printDebug, etcd.LogDebug
	}
	return settings
}

// Passes a change of endpoints on to the variants.
func (c *cluster) shareEndpoints() error {
	c.lock.Lock()
	defer c.lock.Unlock()
	for _, native := range c.variants {
		wanted, _ := c.native.Endpoints()
		current, err := native.Endpoints()
		// Setting the same endpoints again would make the client leave the one that works.
		if err == nil && len(without(wanted, current))+len(without(current, wanted)) > 0 {
			err = native.SetEndpoints(wanted...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
