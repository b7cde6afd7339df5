# The scenarios of tests/scenarios/v3.md in Ruby. Run by scripts/check-scenarios, which compares the output with expected-v3.txt.
require_relative "../../../bindings/ruby/lib/etcd_client"

ENDPOINTS = ENV.fetch("ETCD_ENDPOINTS", "")
abort "usage: ETCD_ENDPOINTS=URL[,URL...] #{$PROGRAM_NAME} PREFIX" if ARGV.size != 1 || ENDPOINTS.empty?
TTL = 600

def scenario(name)
  puts "== #{name}"
  yield
end

def statement(words, holds) = puts("#{words}: #{holds ? 'yes' : 'no'}")
def quoted(bytes) = "\"#{bytes.b.gsub(/[^ -~]/) { |byte| format('\\x%02x', byte.ord) }}\""
def text(kv) = "#{quoted(kv.key)} = #{quoted(kv.value)}, version #{kv.version}"
def print_kvs(kvs) = kvs.each { |kv| puts text(kv) }
def print_events(events) = events.each { |event| puts event.put? ? "put #{text(event.kv)}" : "delete #{quoted(event.key)}" }

def print_response(response)
  puts "count #{response.count}#{', more' if response.more?}"
  print_kvs response
end

def print_batch(batch)
  statement "it is the state", batch.state?
  print_events batch
end

def print_error
  yield
rescue EtcdClient::Error => e
  puts "#{[e.status_name, *e.code.nonzero?].join(' ')}, #{e.outcome.to_s.tr('_', ' ')}"
  e
end

client = EtcdClient::Client.new(ENDPOINTS, namespace: ARGV.first, request_timeout: 60)
kv = client.kv

scenario "put and get" do
  kv.put("a", "one")
  put = kv.put("a", "two", prev_kv: true)
  print_kvs put
  found = kv.get("a")
  print_response found
  statement "the mod revision is that of the put", found.first.mod_revision == put.revision
  print_response kv.get("missing")
end

scenario "bytes" do
  kv.put("b\x00\xff", "\x00\xc3\x28")
  print_response kv.get("b\x00\xff")
end

scenario "ranges" do
  { "r/1" => "c", "r/2" => "b", "r/3" => "a" }.each { |key, value| kv.put(key, value) }
  print_response kv.get("r/", prefix: true, limit: 2)
  print_response kv.get("r/", prefix: true, sort: :value)
  print_response kv.get("r/", prefix: true, count_only: true)
  print_response kv.get("r/2", range_end: "r/3", keys_only: true)
end

scenario("scan") { print_kvs kv.scan("r/", prefix: true, page_size: 2) }

scenario("delete") { 2.times { print_response kv.delete("r/", prefix: true) } }

scenario "compare and swap" do
  kv.put("cas", "one", prev_revision: 0)
  current = print_error { kv.put("cas", "two", prev_revision: 0) }.kv
  puts text(current)
  kv.put("cas", "two", prev_revision: current.mod_revision)
  print_response kv.get("cas")
end

scenario "transaction" do
  transaction = EtcdClient::Transaction.new.if("cas", :value, :==, "two").put("cas", "three").else.get("cas")
  responses = Array.new(2) { kv.commit(transaction) }
  responses.each { |response| statement "succeeded", response.succeeded? }
  print_response responses.last.parts.first
end

scenario "refusal" do
  print_error { kv.get("a", revision: 2**62) }
  print_error { kv.put("", "x") }
end

scenario "watch" do
  revision = kv.put("w/0", "zero").revision
  kv.put("w/1", "one")
  kv.put("w/1", "two")
  kv.delete("w/1")
  kv.watch("w/", prefix: true, after_revision: revision) do |watcher|
    print_events watcher.lazy.flat_map(&:events).first(3)
    print_error { watcher.next(timeout: 0.05) }
  end
end

scenario "watch with state" do
  kv.watch("w/", prefix: true, state: true) do |watcher|
    print_batch watcher.next
    kv.put("w/2", "new")
    print_batch watcher.next
  end
end

scenario "mirror" do
  kv.mirror("w/") { |mirror| print_kvs mirror.wait(kv.put("w/3", "last").revision) }
end

scenario "lease" do
  lease = client.leases.grant(ttl: TTL)
  kv.put("leased", "x", lease: lease)
  found = client.leases.get(lease, keys: true)
  puts "granted #{found.granted_ttl} s, key #{quoted(found.keys.first)}"
  client.leases.revoke(lease)
  print_response kv.get("leased")
  print_error { client.leases.keep_alive(lease) }
end

scenario "session" do
  session = client.session(ttl: TTL)
  kv.put("owned", "x", lease: session)
  statement "the session is alive", session.alive?
  session.close
  statement "the session is alive", session.alive?
  print_response kv.get("owned")
end

scenario "registration" do
  client.register("service", "here", ttl: TTL) do |registration|
    registration.wait
    print_response kv.get("service")
  end
  print_response kv.get("service")
end

first_revision = nil
scenario "lock" do
  client.lock("job", value: "first", ttl: TTL) do |lock|
    first_revision = lock.revision
    statement "the lock is held", lock.held?
    puts "holder #{quoted(client.lock_holder('job').value)}"
    print_error { client.try_lock("job", ttl: TTL) }
    kv.put("fenced", "one", lock: lock)
  end
  statement "nobody holds it", client.lock_holder("job").nil?
end

scenario "lost lock" do
  client.lock("job", ttl: TTL) do |lock|
    statement "the revision has risen", lock.revision > first_revision
    kv.delete(lock.key)
    lock.context.wait
    statement "the lock is held", lock.held?
    print_error { kv.put("fenced", "two", lock: lock) }
  end
rescue EtcdClient::LeaseLost => e
  puts e.status_name
  print_response kv.get("fenced")
end

scenario "maintenance" do
  statement "the database has a size", client.maintenance.status.db_size.positive?
  statement "there is no alarm", client.maintenance.alarms.empty?
  statement "the metrics have a counter", client.metrics.include?(" counter")
end

kv.delete("", from_key: true)
client.close
