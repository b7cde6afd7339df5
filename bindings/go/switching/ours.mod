module libetcd_client/switching

go 1.27

require (
	example.org/etcd v0.0.0
	go.etcd.io/etcd/client/v2 v2.305.9
)

replace example.org/etcd => ../

replace go.etcd.io/etcd/client/v2 => ../clientv2
