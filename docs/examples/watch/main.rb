# Prints all keys with a prefix and then their changes, until one is deleted.
require "etcd_client"

EtcdClient::Client.from_env do |client|
  client.kv.put("jobs/1", "new")

  client.kv.watch("jobs/", prefix: true, state: true) do |watcher|
    watcher.ready

    # These writes stand for another program.
    client.kv.put("jobs/1", "done")
    client.kv.delete("jobs/1")

    watcher.each do |batch| # waits through outages
      puts "all keys:" if batch.state?
      batch.each { |event| puts event.delete? ? "#{event.key} is gone" : "#{event.key} = #{event.value}" }
      break if batch.any?(&:delete?)
    end
  end
end
