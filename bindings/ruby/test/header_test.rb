require_relative "cluster"
require_relative "header"

class HeaderTest < Minitest::Test
  # The functions of which the gem calls neither the blocking nor the asynchronous form.
  REASONS = {
    /\Aetcd_(node_\w+|response_(action|action_name|index|cluster_id|node|prev_node|more_follow))\z/ => "etcd_response_json has it",
    /\Aetcd_kv_(response_get|events_type|events_kv)\z/ => "the packed block has it",
    /_clone\z/ => "results are copied into Ruby's objects",
    /\Aetcd_error_(is_\w+|detail)\z/ => "the error's class, code, http_status and endpoints say it",
    /\Aetcd_(watcher_start|kv_watcher_start|future_on_ready|context_on_end|queue_(fd|handle|wakeup))\z/ => "a thread waits instead",
    /\Aetcd_future_take_(session|lock|string|strings|prefixes)\z/ => "the gem uses the blocking form of these calls",
    /\Aetcd_future_is_ready\z/ => "etcd_future_wait says it",
    /\Aetcd_client_auto_sync\z/ => "start_auto_sync, or sync in a loop",
    /\Aetcd_config_set_log\z/ => "threads of the library log, and they cannot call Fiddle"
  }.freeze

  def test_every_function_has_a_counterpart_or_a_reason
    declared, bound = [Header.functions, EtcdClient::FUNCTIONS].map { |table| table.keys.map { |name| name.to_s.delete_suffix("_async") } }
    missing = declared - bound
    assert_empty missing.grep_v(Regexp.union(REASONS.keys))
    REASONS.each_key { |pattern| refute_empty missing.grep(pattern), "#{pattern.inspect} is not needed" }
  end

  def test_every_bound_function_is_used
    files = Dir.glob(File.expand_path("../lib/**/*.rb", __dir__)).grep_v(/functions\.rb\z/)
    used = files.flat_map { |file| File.read(file).gsub(/# .*/, "").scan(/\betcd_\w+/) }
    assert_empty EtcdClient::FUNCTIONS.keys - used.map(&:to_sym)
  end

  def test_the_types_are_those_of_the_header
    assert_empty EtcdClient::FUNCTIONS.to_a - Header.functions.to_a
  end

  # With ffi, a function that waits and is not on this list would stop all of Ruby's threads.
  def test_every_call_with_a_context_is_marked_as_blocking
    waiting = Header::TEXT.scan(/etcd_status (\w+)\([^;]*etcd_context \*[^;]*etcd_error \*\*/).flatten.map(&:to_sym)
    assert_equal [:etcd_client_on_reachability], (waiting & EtcdClient::FUNCTIONS.keys) - EtcdClient::BLOCKING_FUNCTIONS
  end

  def test_the_codes_are_those_of_the_header
    codes = Header::TEXT.scan(/#define ETCD_API_(\w+) (\d+)/).to_h { |name, number| [name.to_sym, number.to_i] }
    assert_equal(codes, EtcdClient::Code.constants.to_h { |name| [name, EtcdClient::Code.const_get(name)] })
  end
end
