# Sets a key, reads it back, asks for one that is not there, and sees its own writes in a watch. ETCD_ENDPOINTS or etcdctl's variables
# say where the cluster is.
$LOAD_PATH.unshift File.join(__dir__, "lib") # Only needed in the source tree, where the gem is not installed.
require "etcd_client"

DIRECTORY = "/example/ruby"

EtcdClient::Client.from_env do |client|
  client.set("#{DIRECTORY}/foo", "bar")
  got = client.get("#{DIRECTORY}/foo", timeout: 2)
  puts "get: #{got.node.key} is #{got.node.value.inspect}"

  begin
    client.get("#{DIRECTORY}/not-there")
  rescue EtcdClient::KeyNotFound => e
    puts "get: #{e.message}"
  end

  # A hundred calls at once, of which none takes a thread.
  futures = Array.new(100) { |number| client.set_async("#{DIRECTORY}/many/#{number}", number.to_s, ttl: 60) }
  futures.each(&:value)

  watcher = client.watch(DIRECTORY, after_index: got.index, recursive: true)
  events = watcher.first(100)
  puts "watch: #{events.size} events, the first one the #{events.first.action} of #{events.first.node.key}"
  watcher.stop
end
