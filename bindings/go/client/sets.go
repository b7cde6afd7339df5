package client

import "sort"

// Returns the names that are in either list, sorted.
func with(names, added []string) []string {
	return without(append(append([]string{}, names...), added...), nil)
}

// Returns the names that are only in the first list, sorted.
func without(names, removed []string) []string {
	omitted := map[string]bool{}
	for _, name := range removed {
		omitted[name] = true
	}
	rest := []string{}
	for _, name := range names {
		if !omitted[name] {
			rest = append(rest, name)
			omitted[name] = true
		}
	}
	sort.Strings(rest)
	return rest
}
