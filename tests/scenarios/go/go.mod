module scenarios

go 1.27

require example.org/etcd v0.0.0

replace example.org/etcd => ../../../bindings/go
