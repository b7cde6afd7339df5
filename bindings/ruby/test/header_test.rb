require_relative "cluster"

class HeaderTest < Minitest::Test
  # The functions of which the gem calls neither the blocking nor the asynchronous form.
  REASONS = {
    /\Aetcd_(node_\w+|response_(action(_name)?|index|cluster_id|(prev_)?node|more_follow|was_resent|json))\z/ => "it is packed",
    /\Aetcd_kv_(events_type|events_kv)\z/ => "the packed block has it",
    /_clone\z/ => "results are copied into Ruby's objects",
    /\Aetcd_error_(is_\w+|detail(_in)?)\z/ => "the error's class, code, http_status and endpoints say it",
    /\Aetcd_(watcher_start|kv_watcher_start)\z/ => "a thread waits instead",
    /\Aetcd_future_is_ready\z/ => "etcd_future_wait says it",
    /\Aetcd_queue_run_pending\z/ => "one thread polls each queue",
    /\Aetcd_client_auto_sync\z/ => "start_auto_sync, or sync in a loop",
    /\Aetcd_kv_(update|transact|change_\w+)\z/ => "the gem runs the loop with an STM, so that no block runs inside C",
    /\Aetcd_(lock_acquire|lock_try|client_lock|client_try_lock)\z/ => "the forms with flags do the same, under the same names",
    /\Aetcd_call_(set_)?data\z/ => "Call#data keeps a Ruby object",
    /\Aetcd_config_set_hook\z/ => "the futures are lazy, so that no hook runs inside a callback",
    /\Aetcd_config_set_dialer\z/ => "only C, C++ and Go have a dialer",
    /\Aetcd_config_(add_\w+|set_(?!log|hook|lazy|dialer)\w+)\z/ => "etcd_config_set does it, and gives a reason",
    /\Aetcd_(client_from_env|config_read_env|env_variable)\z/ => "etcd_config_fill_from_env reads the variables, and keeps the settings",
    /\Aetcd_error_system_code\z/ => "it serves dialers, and the layers with the errors of other clients",
    /\Aetcd_(config_overrides|lock_acquire_for_lease)\z/ => "it serves the layers with the APIs of other clients",
    /\Aetcd_watcher_options_set_(skip|linger_ms)\z/ => "they serve the layers with the APIs of other clients",
    /\Aetcd_error_message\z/ => "etcd_error_message_in has Ruby's words",
    /\Aetcd_config_set_log\z/ => "threads of the library cannot call Fiddle, so the log goes through a queue"
  }.freeze

  def test_every_function_has_a_counterpart_or_a_reason
    files = Dir.glob(File.expand_path("../lib/**/*.rb", __dir__)).grep_v(/functions\.rb\z/)
    used = files.flat_map { |file| File.read(file).gsub(/# .*/, "").scan(/\betcd_\w+/) }
    missing = without_async(EtcdClient::FUNCTIONS.keys) - without_async(used)
    assert_empty missing.grep_v(Regexp.union(REASONS.keys))
    REASONS.each_key { |pattern| refute_empty missing.grep(pattern), "#{pattern.inspect} is not needed" }
  end

  private

  def without_async(names) = names.map { |name| name.to_s.delete_suffix("_async") }
end
