# Reads a setting from memory, before and after it changes.
require "etcd_client"

EtcdClient::Client.from_env do |client|
  client.kv.put("settings/host", "db1")

  settings = client.kv.mirror("settings/").wait(timeout: 30) # for the first state
  puts "host: #{settings['settings/host']}"

  written = client.kv.put("settings/host", "db2")
  settings.wait(written.revision, timeout: 30)
  puts "host: #{settings['settings/host']}"
  settings.close
end
