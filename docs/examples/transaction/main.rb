# Swaps two keys atomically if one has the expected value. The second try finds another value.
require "etcd_client"

EtcdClient::Client.from_env do |client|
  client.kv.put("active", "blue")

  2.times do
    result = client.kv.transaction do |txn|
      txn.if("active", :value, :==, "blue")
      txn.put("active", "green")
      txn.put("standby", "blue")
      txn.else
      txn.get("active")
    end
    puts result.succeeded? ? "switched" : "not switched: #{result.parts.first.value} is active"
  end
end
