# Reads a setting from memory, before and after it changes.
require "etcd_client"

EtcdClient::Client.from_env do |client|
  client.kv.put("settings/host", "db1")

  settings = client.kv.mirror("settings/").wait # for the first state
  puts "host: #{settings['settings/host']}"

  written = client.kv.put("settings/host", "db2")
  settings.wait(written.revision)
  puts "host: #{settings['settings/host']}"
  settings.close
end
