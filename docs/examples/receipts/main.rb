# Takes a job out of the store. With receipts, a lost response does not leave it in doubt who has got the job.
require "etcd_client"

EtcdClient::Client.from_env(receipts: "receipts/") do |client|
  client.kv.put("queue/7", "new")
  taken = client.kv.delete("queue/7", timeout: 30) # outlasts an election
  puts "jobs taken: #{taken.count}"
end
