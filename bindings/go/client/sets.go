package client

import "slices"

// Returns the names that are in either list, sorted.
func with(names, added []string) []string {
	return without(slices.Concat(names, added), nil)
}

// Returns the names that are only in the first list, sorted.
func without(names, removed []string) []string {
	rest := []string{}
	for _, name := range names {
		if !slices.Contains(removed, name) {
			rest = append(rest, name)
		}
	}
	slices.Sort(rest)
	return slices.Compact(rest)
}
