# store.c in Ruby.
require "etcd_client"

key, value = ARGV
EtcdClient::Client.open(ENV.fetch("ETCD_ENDPOINTS")) do |client|
  client.set(key, value) if value
  puts client.get(key).node.value
end
