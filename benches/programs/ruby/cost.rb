# cost.rb ffi|fiddle URL: the tasks of benches/drivers/languages in Ruby.
require ARGV.fetch(0) == "fiddle" ? "etcd_client/fiddle" : "etcd_client"
abort "The ffi gem is not used." if ARGV.fetch(0) == "ffi" && !defined?(FFI)

# Each public method is a task.
class Tasks
  VALUE = "v" * 100
  LOOKUPS = 1000

  def initialize(key_values)
    @kv = key_values
  end

  def get(key, _keys, seconds) = repeat(seconds, 1) { @kv[key].bytesize == 100 or raise }
  def put(key, _keys, seconds) = repeat(seconds, 1) { @kv.put(key, VALUE) }
  def range(prefix, keys, seconds) = repeat(seconds, keys) { @kv.get(prefix, prefix: true).to_h.size == keys or raise }

  def lookup(_prefix, _keys, seconds)
    repeat(seconds, LOOKUPS) { @blocks.rotate!.first.each { |key| @mirror[key].bytesize == 100 or raise } }
  end

  def watch(prefix, keys, _seconds)
    @kv.watch(prefix, prefix: true) do |watcher|
      watcher.ready
      puts "ready"
      start = processor_us
      follow(watcher, keys)
      puts "#{processor_us - start} #{keys}"
    end
  end

  def mirror(prefix, keys, _seconds)
    @mirror&.close
    @mirror = @kv.mirror(prefix).wait
    @blocks = Array.new(keys) { |number| prefix + format("%06d", number * 7919 % keys) }.each_slice(LOOKUPS).to_a
    puts "ready"
  end

  private

  def processor_us = Process.clock_gettime(Process::CLOCK_PROCESS_CPUTIME_ID, :float_microsecond)
  def now = Process.clock_gettime(Process::CLOCK_MONOTONIC)

  def repeat(seconds, units_per_step)
    deadline = now + seconds
    steps = 0
    start = processor_us
    while steps.zero? || now < deadline
      yield
      steps += 1
    end
    puts "#{processor_us - start} #{steps * units_per_step}"
  end

  def follow(watcher, keys)
    table = {}
    watcher.each do |batch|
      batch.each { |event| table[event.key] = event.value }
      break if table.size == keys
    end
  end
end

$stdout.sync = true
EtcdClient::Client.open(ARGV.fetch(1)) do |client|
  tasks = Tasks.new(client.kv)
  $stdin.each_line do |line|
    name, prefix, keys, seconds = line.split
    tasks.public_send(name, prefix, Integer(keys), Float(seconds))
  end
end
