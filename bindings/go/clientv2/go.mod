module go.etcd.io/etcd/client/v2

go 1.27

require example.org/etcd v0.0.0

// This holds only for commands that run in this folder. A program says in its own go.mod where that module is.
replace example.org/etcd => ../
