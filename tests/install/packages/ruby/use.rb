# Uses the installed gem on a real etcd, and prints the path of the library that the process has loaded.
defined?(Bundler) ? Bundler.require : require("etcd_client")

EtcdClient::Client.open(ENV.fetch("ETCD_ENDPOINTS")) do |client|
  key = "/packages/ruby/#{Random.bytes(8).unpack1("H*")}"
  client.set(key, "first")
  got = client.get(key)
  abort "get returned #{got}" unless got.node.value == "first"

  watcher = client.watch(key, after_index: got.index)
  client.set(key, "second")
  event = watcher.next(timeout: 30)
  abort "the watch returned #{event}" unless event.node.value == "second"

  client.set("#{key}-ttl", "expires", ttl: 60, prev_exist: false)
  created = client.get("#{key}-ttl")
  abort "the key with a TTL is #{created}" unless created.node.ttl.between?(1, 60)
end

puts File.read("/proc/self/maps")[%r{/.*libetcd_client\.so.*}]
