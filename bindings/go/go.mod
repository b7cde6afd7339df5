module example.org/etcd

go 1.27
