# A service with a mirror and a lock. Puma's master loads it, uses the client, and then forks the workers.
require "etcd_client"
require "json"
require "logger"

ETCD = EtcdClient::Client.from_env(namespace: ENV.fetch("NAMESPACE"), request_timeout: 60, logger: Logger.new($stderr, level: :error))
KV = ETCD.kv
MASTER_LOCK = ETCD.lock("master")
MASTER_MIRROR = KV.mirror("config/").wait
at_exit { ETCD.close }

MIRRORS = Hash.new { |mirrors, pid| mirrors[pid] = KV.mirror("config/").wait(timeout: 60) }
MUTEX = Mutex.new

def inherited_error
  MASTER_MIRROR["config/color"]
rescue EtcdClient::Error => e
  e.class.name
end

service = lambda do |_request|
  mirror = MUTEX.synchronize { MIRRORS[Process.pid] }
  ETCD.lock("counter") { |lock| KV.put("count", KV["count"].to_i.succ.to_s, lock: lock) }
  [200, {}, [JSON.generate(pid: Process.pid, color: mirror["config/color"], inherited: inherited_error)]]
end
run service
