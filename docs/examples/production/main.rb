# A client for a service in production. The endpoints, TLS and the user come from etcdctl's variables.
require "etcd_client"
require "logger"

EtcdClient::Client.from_env(
  wait_for_ready: true,
  request_timeout: 10,
  selection: :balanced,
  receipts: "shop-receipts/",
  logger: Logger.new($stderr, level: :info, progname: "etcd"),
  cluster_id: ENV.fetch("SHOP_CLUSTER_ID", "0")
) do |client| # the end of the block releases locks and registrations
  client.kv.put("shop/version", "1.4", timeout: 60) # the first call waits for etcd
  puts "ready" # the service runs here
end
