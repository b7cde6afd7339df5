package client

import (
	"path"
	"strings"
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
