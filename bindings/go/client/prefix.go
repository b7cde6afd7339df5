package client

import (
	"path"
	"strings"

	"example.org/etcd/etcd"
)

const usualPrefix = "/v2/keys"

// What follows /v2/keys is a directory. Put before each key, it also works over v3, which has no URL paths.
func splitPrefix(prefix string) (urlPath, directory string) {
	prefix = path.Clean("/" + prefix)
	if strings.HasPrefix(prefix, usualPrefix+"/") {
		return usualPrefix, strings.TrimPrefix(prefix, usualPrefix)
	}
	return prefix, ""
}

// Returns the client for the keys below a URL path.
func (c *cluster) nativeFor(urlPath string) (*etcd.Client, error) {
	if urlPath == usualPrefix {
		return c.native, nil
	}
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.prefixed[urlPath] == nil {
		settings := c.settings
		// Over v3 the path would be ignored, and the calls would reach other keys than the program means.
		settings.Endpoints, settings.KeysPrefix, settings.Protocol = c.Endpoints(), urlPath, 2
		native, err := etcd.New(settings)
		if err != nil {
			return nil, err
		}
		c.prefixed[urlPath] = native
	}
	return c.prefixed[urlPath], nil
}

// Passes a change of endpoints on to the clients of nativeFor.
func (c *cluster) shareEndpoints() error {
	c.lock.Lock()
	defer c.lock.Unlock()
	for _, native := range c.prefixed {
		wanted := c.Endpoints()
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
