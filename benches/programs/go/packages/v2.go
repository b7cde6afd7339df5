package main

func lengthOfV2Tree(node *v2Node) int {
	length := len(node.Value)
	for _, child := range node.Nodes {
		length += lengthOfV2Tree(child)
	}
	return length
}

// v2Operations serves both Go's v2 client and its replacement: each build names the types of one.
func v2Operations(url string) operations {
	keys := newV2Keys(url)
	// Both clients make a read that is fresh, as the other clients of the benchmark do.
	read := func(key string, recursive bool) int {
		return lengthOfV2Tree(must(keys.Get(background, key, &v2GetOptions{Recursive: recursive, Quorum: true})).Node)
	}
	return operations{
		"keys-get":   func(j job) int { return read(j.key, false) },
		"keys-list":  func(j job) int { return read(j.key, true) },
		"keys-set":   func(j job) int { return lengthOfV2Tree(must(keys.Set(background, j.key, j.value, nil)).Node) },
		"keys-queue": func(j job) int { return lengthOfV2Tree(must(keys.CreateInOrder(background, j.key, j.value, nil)).Node) },
		"keys-watch": func(j job) (length int) {
			watcher := keys.Watcher(j.key, &v2WatcherOptions{Recursive: true, AfterIndex: uint64(j.after)})
			for range j.keys {
				length += lengthOfV2Tree(must(watcher.Next(background)).Node)
			}
			return length
		},
	}
}
