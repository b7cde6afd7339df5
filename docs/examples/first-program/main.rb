# Writes two keys, and reads all keys with their prefix.
require "etcd_client"

EtcdClient::Client.from_env(wait_for_ready: true) do |client|
  client.kv.put("hello/en", "Hello")
  client.kv.put("hello/de", "Hallo")

  client.kv.get("hello/", prefix: true).each { |found| puts "#{found.key} = #{found.value}" }
end
