# Takes a lock, and makes a write that etcd refuses if the lock has been lost.
require "etcd_client"

EtcdClient::Client.from_env do |client|
  client.lock("nightly", ttl: 10) do |lock|
    client.kv.put("report", "done", lock: lock)
    puts "the report is stored"
  end
end
