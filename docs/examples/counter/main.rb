# Increments a counter that other programs may increment at the same time.
require "etcd_client"

EtcdClient::Client.from_env do |client|
  3.times do
    visits = client.kv.update("visits") { |count| (count.to_i + 1).to_s } # nil: the key is missing
    puts "visits: #{visits}"
  end
  client.kv.delete("visits")
end
