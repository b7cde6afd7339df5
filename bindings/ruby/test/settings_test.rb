require "tmpdir"
require_relative "cluster"

class SettingsTest < V3Test
  def silent_url = "http://127.0.0.1:#{silent_server.addr[1]}"

  def from_env(variables, *endpoints, **settings)
    saved = ENV.to_h
    ENV.delete_if { |name, _| name.start_with?("ETCDCTL_") }.update(variables)
    opened EtcdClient::Client.from_env(*endpoints, **settings)
  ensure
    ENV.replace(saved)
  end

  def test_the_variables_give_the_endpoints_unless_arguments_do
    url = silent_url
    variables = { "ETCDCTL_ENDPOINTS" => "'#{url}' # ours\r" }
    assert_equal [url], from_env(variables).endpoints
    assert_equal ENDPOINTS.split(",").sort, from_env(variables, ENDPOINTS).endpoints.sort
    assert_raises(EtcdClient::InvalidArgument) { from_env(variables, []) }
  end

  def test_a_bad_variable_is_named_unless_a_setting_replaces_it
    {
      "ETCDCTL_COMMAND_TIMEOUT" => { request_timeout: 1 }, "ETCDCTL_DIAL_TIMEOUT" => { connect_timeout: 1 },
      "ETCDCTL_USER" => { password: "secret" }, "ETCDCTL_INSECURE_SKIP_TLS_VERIFY" => { insecure_skip_verify: false }
    }.each do |name, settings|
      assert_includes assert_raises(EtcdClient::InvalidArgument) { from_env({ name => "7" }) }.message, name
      refute_empty from_env({ name => "7" }, **settings).endpoints
    end
  end

  def test_an_empty_path_hides_its_variable
    variables = { "ETCDCTL_CERT" => "missing.pem", "ETCDCTL_KEY" => "missing.key", "ETCDCTL_ENDPOINTS" => "a:1" }
    assert_equal ["http://a:1"], from_env(variables, cert_file: "", key_file: "").endpoints
  end

  def test_a_name_and_a_password_may_come_from_different_places
    { { username: "bob" } => "bob:variable", { password: "given" } => "ann:given" }.each do |settings, login|
      server = silent_server
      variables = { "ETCDCTL_USER" => "ann", "ETCDCTL_PASSWORD" => "variable" }
      from_env(variables, "http://127.0.0.1:#{server.addr[1]}", protocol: 2, **settings).get_async("/a")
      assert_includes patiently { accept_from(server).gets("\r\n\r\n") }, "Basic #{[login].pack('m0')}"
    end
  end

  def test_an_empty_name_takes_no_password_from_the_environment
    refute_includes from_env({ "ETCDCTL_USER" => "ann", "ETCDCTL_PASSWORD" => "secret" }, username: "").describe_settings, "username"
  end

  def test_a_token_is_one_word
    assert_match "give the token alone", assert_raises(EtcdClient::InvalidArgument) { client(token: "Bearer a.b.c") }.message
  end

  def test_the_command_timeout_limits_every_kind_of_call
    silent = from_env({ "ETCDCTL_COMMAND_TIMEOUT" => "0m0.03s20ms" }, silent_url)
    [-> { silent.kv["a"] }, -> { silent.leases.list }].each do |call|
      began = Process.clock_gettime(Process::CLOCK_MONOTONIC)
      assert_raises(EtcdClient::DeadlineExceeded, &call)
      assert_includes 0.045..4, Process.clock_gettime(Process::CLOCK_MONOTONIC) - began
    end
  end

  def test_a_call_waits_for_a_server_that_is_not_there_yet
    Dir.mktmpdir do |folder|
      url = "unix://#{folder}/etcd.sock"
      assert_raises(EtcdClient::ClusterError) { client(url).kv["a"] }
      assert_raises(EtcdClient::DeadlineExceeded) { client(url, wait_for_ready: true).kv.get("a", timeout: 0.05) }
    end
  end

  def test_a_write_leaves_a_receipt_until_the_client_is_closed
    careful = client(namespace: key, receipts: "receipts/", request_timeout: PATIENCE)
    revision = careful.kv.put("a", "1").revision
    assert_includes kv.get("receipts/", prefix: true).map(&:mod_revision), revision
    careful.close
    eventually { kv.get("receipts/", prefix: true).empty? }
  end

  def test_balanced_is_a_selection
    balanced = client(namespace: key, selection: :balanced, request_timeout: PATIENCE)
    balanced.kv.put("a", "1")
    assert_includes balanced.describe_settings, "selection = balanced"
  end

  def test_the_metrics_name_the_operation
    near = client(namespace: key, operation_label: true, selection: :nearest, request_timeout: PATIENCE)
    near.kv["a"]
    assert_includes near.metrics, 'operation="kv_get"'
    assert_raises(EtcdClient::InvalidArgument) { client(selection: :farthest) }
  end
end
