# Keeps a key in etcd while the program runs. After a crash, the key expires within 10 seconds.
require "etcd_client"

EtcdClient::Client.from_env do |client|
  client.register("services/web/1", "10.0.0.7:80", ttl: 10) do |service| # the end of the block deletes the key
    service.wait # until etcd has the key
    puts "serving at #{client.kv['services/web/1']}"
  end
end
