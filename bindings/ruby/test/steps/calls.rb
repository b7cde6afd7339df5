class CallStepsTest < StepsTest
  CALLS = {
    get: ->(client, _) { client.kv["a"] },
    put: ->(client, _) { client.kv.put("a", "1") },
    range: ->(client, _) { client.kv.get("", prefix: true, timeout: PATIENCE) },
    get_many: ->(client, _) { client.kv.get_many(%w[a missing], timeout: PATIENCE) },
    put_many: ->(client, _) { client.kv.put_many({ "a" => "1", "b" => "2" }, timeout: PATIENCE) },
    transaction: ->(client, _) { client.kv.transaction { |txn| txn.if("a", :version, :>, 0).transaction { _1.get("a", limit: 1) } } },
    update: ->(client, _) { client.kv.update("a") { "1" } },
    scan: ->(client, _) { client.kv.scan("", prefix: true).count },
    keys: ->(client, key) { client.keys.set(key, "1") },
    refused: lambda do |client, _|
      client.kv.put("a", "2", prev_revision: 0)
    rescue EtcdClient::ConditionFailed
      nil
    end,
    members: ->(client, _) { client.members },
    local: ->(client, _) { [client.endpoints, client.metrics, client.describe_settings, client.endpoints = ENDPOINTS.split(",")] },
    context: ->(_, _) { EtcdClient::Context.new(timeout: PATIENCE).tap(&:cancel).wait }
  }.freeze

  CALLS.each do |name, call|
    define_method("test_#{name}") do
      kv.put("a", "1")
      in_each_way { |client| sweep(-> { call.call(client, key) }) { assert_equal "1", client.kv["a"], @place } }
    end
  end

  def test_get_with_a_hook
    in_each_way(before_call: ->(call) { call.data = 1 }, after_call: ->(call) { call.status_name }) do |client|
      assert_silent { sweep(-> { client.kv["a"] }) }
    end
  end

  def test_a_result_of_two_objects
    role = "steps-#{Process.pid}"
    in_each_way do |client|
      client.auth.add_role(role)
      sweep(-> { client.auth.paths_of(role) })
    ensure
      client.auth.remove_role(role)
    end
  end

  { future: {}, future_with_a_hook: { after_call: ->(_) {} } }.each do |name, settings|
    define_method("test_a_#{name}_gives_its_value_again") do
      kv.put("a", "1")
      in_each_way([*WAYS, :fiber], **settings) do |client|
        future = nil
        sweep(-> { future.value }, before: -> { future = client.kv.get_async("a") }) { assert_equal "1", future.value.value, @place }
        sweep(-> { client.kv.get_async("a").tap(&:cancel).free })
      end
    end
  end

  def test_a_future_of_a_number_gives_it_again
    in_each_way do |client|
      future = nil
      sweep(-> { future.value }, before: -> { future = client.healthy_async }) { assert future.value, @place }
    end
  end

  def test_a_client_is_opened_and_closed
    in_each_way do
      settings = { namespace: key, request_timeout: PATIENCE, logger: Logger.new(nil) }
      sweep(-> { EtcdClient::Client.open(ENDPOINTS, **settings) { |client| client.kv["a"] } })
    end
  end

  def test_a_close_can_be_repeated
    in_each_way do
      client = nil
      before = -> { (client = EtcdClient::Client.new(ENDPOINTS, namespace: key, request_timeout: PATIENCE)).lock("held") }
      sweep(-> { client.close }, before: before) do
        client.close
        assert_predicate client, :closed?
        assert_nothing_held
      end
    end
  end

  def test_a_snapshot_leaves_no_part
    in_each_way do |client|
      Dir.mktmpdir do |folder|
        sweep(-> { client.maintenance.snapshot(ENDPOINTS[/[^,]+/], "#{folder}/db") { nil } }) { assert_empty Dir.children(folder) - ["db"] }
      end
    end
  end

  def test_reachability
    in_each_way do
      EtcdClient::Client.open(dead_endpoint) { |client| sweep(-> { client.each_reachability(interval: 0.001).first }) }
    end
  end
end
