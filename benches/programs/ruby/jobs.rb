# jobs.rb ffi|fiddle URL PROTOCOL: the jobs of benches/drivers/breadth in Ruby.
require ARGV.fetch(0) == "fiddle" ? "etcd_client/fiddle" : "etcd_client"
abort "The ffi gem is not used." if ARGV.fetch(0) == "ffi" && !defined?(FFI)

Job = Struct.new(:key, :value, :keys, :after) do
  def numbered_key(number) = format("%<key>s%<number>06d", key: key, number: number)
end

# Each public method is an operation, and returns the length of the values that it has read.
class Operations
  def initialize(client)
    @client = client
    @keys = client.keys
    @kv = client.kv
    @lookups = {}
  end

  def keys_get(job) = length_of_tree(@keys.get(job.key).node)
  def keys_list(job) = length_of_tree(@keys.get(job.key, recursive: true).node)
  def keys_set(job) = length_of_tree(@keys.set(job.key, job.value).node)
  def keys_queue(job) = length_of_tree(@keys.create_in_order(job.key, job.value).node)
  def get(job) = @kv[job.key].bytesize
  def range(job) = length_of_values(@kv.get(job.key, prefix: true))
  def scan(job) = length_of_values(@kv.scan(job.key, prefix: true))
  def update(job) = @kv.update(job.key) { job.value }.bytesize
  def mirror(job) = @kv.mirror(job.key) { |mirror| mirror.wait.to_h.each_value.sum(&:bytesize) }

  def keys_watch(job)
    watcher = @keys.watch(job.key, recursive: true, after_index: job.after)
    job.keys.times.sum { length_of_tree(watcher.next.node) }
  ensure
    watcher&.stop
  end

  def put(job)
    @kv.put(job.key, job.value)
    0
  end

  def txn(job)
    @kv.transaction do |txn|
      txn.if(job.key, :version, :==, 0)
      job.keys.times { |number| txn.put(job.numbered_key(number), job.value) }
    end
    0
  end

  def watch(job)
    lengths = []
    @kv.watch(job.key, prefix: true, after_revision: job.after) do |watcher|
      watcher.next.each { |event| lengths << event.value.bytesize } while lengths.size < job.keys
    end
    lengths.sum
  end

  def lookup(job)
    mirror, scattered = @lookups[job.key] ||= prepare_lookups(job)
    scattered.sum { |key| mirror[key].bytesize }
  end

  def lease(_job)
    lease = @client.leases.grant(ttl: 60)
    @client.leases.keep_alive(lease)
    @client.leases.revoke(lease)
    0
  end

  def lock(job)
    @session ||= @client.session(ttl: 60)
    @session.lock(job.key) { 0 }
  end

  private

  def length_of_tree(node) = node.value.bytesize + node.nodes.sum { |child| length_of_tree(child) }
  def length_of_values(key_values) = key_values.sum { |one| one.value.bytesize }
  def prepare_lookups(job) = [@kv.mirror(job.key).wait, Array.new(job.keys) { |number| job.numbered_key(number * 7919 % job.keys) }]
end

def processor_us = Process.clock_gettime(Process::CLOCK_PROCESS_CPUTIME_ID, :float_microsecond)

$stdin.set_encoding("UTF-8")
$stdout.sync = true
EtcdClient::Client.open(ARGV.fetch(1), protocol: Integer(ARGV.fetch(2)), request_timeout: 60) do |client|
  operations = Operations.new(client)
  $stdin.each_line do |line|
    name, key, file, keys, after, repeats = line.split
    job = Job.new(key, File.binread(file), Integer(keys), Integer(after))
    run = operations.method(name.tr("-", "_"))
    start = processor_us
    length = Integer(repeats).times.sum { run.call(job) }
    puts "#{processor_us - start} #{length}"
  end
end
