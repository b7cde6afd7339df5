require "logger"
require "tmpdir"
require_relative "cluster"

module Forking
  def setup
    skip "no fork here" unless Process.respond_to?(:fork)
  end

  # The value of the block in a forked child, or what it has raised.
  def in_child(&block)
    reader, writer = IO.pipe
    child = fork do
      writer.write(Marshal.dump(outcome_of(&block)))
    ensure
      exit!(0)
    end
    writer.close
    patiently { Marshal.load(reader.read) } # rubocop:disable Security/MarshalLoad -- this test has written it
  ensure
    Process.kill("KILL", child) && Process.wait(child) if child
  end

  def outcome_of
    yield
  rescue StandardError => e
    "#{e.class}: #{e.message}"
  end
end

class ForkTest < V3Test
  include Forking

  def test_a_client_and_its_parts_open_again_in_a_child_and_a_grandchild
    parts = [v3.kv, v3.keys, v3.leases, v3.auth, v3.maintenance]
    kv.put("a", "parent")
    use = lambda do
      kv, keys, leases, auth, maintenance = parts
      [kv["a"], keys.set(key, "1").node.value, leases.list.class, auth.enabled?, maintenance.alarms,
       v3.lock("job", &:held?), kv.mirror("a") { |mirror| mirror.wait["a"] }]
    end
    expected = ["parent", "1", Array, false, [], true, "parent"]
    assert_equal([expected, expected], in_child { [use.call, in_child(&use)] })
    assert_equal expected, use.call
  end

  def test_the_threads_of_a_child_share_one_client
    shared = v3
    locks = in_child do
      held = Array.new(4) { |number| Thread.new { shared.lock("job#{number}") } }.map(&:value)
      shared.close
      held.map(&:held?)
    end
    assert_equal [false] * 4, locks
  end

  def test_a_child_has_the_settings_that_were_changed
    server = silent_server
    changed = client(dead_endpoint, protocol: 2, username: "ann", password: "old")
    changed.endpoints = ["http://127.0.0.1:#{server.addr[1]}"]
    changed.set_credentials("bob", "new")
    assert_raises(EtcdClient::InvalidArgument) { changed.set_credentials("no:colon", "refused") }
    request = in_child { changed.get_async("/a") && server.accept.gets("\r\n\r\n") }
    assert_includes request, "Basic #{['bob:new'].pack('m0')}"
  end

  def test_a_child_syncs_if_its_parent_does
    v3.start_auto_sync(interval: 600)
    assert_equal(true, in_child { eventually { v3.metrics.match?(/^etcd_client_calls_total [1-9]/) } })
  end

  def test_a_closed_client_stays_closed
    open = client
    v3.close
    assert_match(/\AEtcdClient::Closed/, in_child { kv["a"] })
    assert_match(/\AEtcdClient::Closed/, in_child { open.close || open.kv["a"] })
    assert_nil open.kv[key]
  end

  def test_a_child_has_a_log
    log = StringIO.new
    logged = client(dead_endpoint, logger: Logger.new(log, level: :warn))
    assert_includes in_child { outcome_of { logged.kv["a"] } && (logged.close || log.string) }, "etcd-ruby-test.sock"
  end

  def test_what_is_inherited_raises_forked
    lock = v3.lock("job")
    session = v3.session
    registration = v3.register("service", "1").wait
    mirror = kv.mirror("m/").wait
    watcher = kv.watch("a")
    keys_watcher = v3.watch(key)
    future = kv.get_async("a")
    context = EtcdClient::Context.new
    uses = {
      "lock" => [-> { lock.release }, -> { lock.update("x") }, -> { lock.context }, -> { kv.put("a", "1", lock: lock) }],
      "session" => [-> { session.lock("x") }, -> { session.detach }, -> { session.context }, -> { v3.leases.revoke(session) }],
      "registration" => [-> { registration.wait }, -> { registration.update("2") }],
      "mirror" => [-> { mirror["m/a"] }, -> { mirror.to_h }, -> { mirror.wait }, -> { mirror.revision }, -> { mirror.each_state { nil } }],
      "watcher" => [-> { watcher.to_a }, -> { watcher.ready }, -> { watcher.revision }, -> { keys_watcher.next }],
      "call" => [-> { future.value }], "context" => [-> { kv.get("a", context: context) }]
    }
    outcomes, held = in_child { [uses.transform_values { |all| all.map { |use| outcome_of(&use) } }, [lock.held?, session.alive?]] }
    assert_equal([true, true, EtcdClient::Forked], in_child { [context.ended?, context.wait, context.error.class] })
    outcomes.each { |name, all| all.each { |outcome| assert_match(/\AEtcdClient::Forked: .*#{name}.* before fork/, outcome) } }
    assert_equal [[false, false], true, true], [held, lock.held?, session.alive?]
  end

  def test_a_child_ends_cleanly_and_leaves_its_parent_all_that_it_holds
    with_program(<<~RUBY) { |output, process| assert_equal ["[true, true, 3, \"1\"]\n", true], [output.read, process.value.success?] }
      require "logger"
      client = EtcdClient::Client.new(#{ENDPOINTS.dump}, namespace: #{key.dump}, request_timeout: #{PATIENCE},
                                      logger: Logger.new(File::NULL), after_call: ->(_) {})
      registration = client.register("held/service", "1").wait
      at_exit { [registration, client].each(&:close) }
      client.session do |session|
        client.kv.put("held/session", "", lease: session)
        client.lock("held/job") do |lock|
          client.kv.mirror("m/") do |mirror|
            client.kv.watch("a") do |watcher|
              $future = client.kv.get_async("a")
              # The first child ends at once. The second uses the client, and leaves all these blocks.
              statuses = [fork { GC.start }, fork || (client.kv.put("m/a", "1") && exit)].map { |child| Process.wait2(child).last }
              client.kv.put("a", "1", lock: lock)
              p [statuses.all?(&:success?), session.alive?, client.kv.get("held/", prefix: true).count, mirror.wait(:current)["m/a"]]
            end
          end
        end
      end
    RUBY
  end
end

class ForkedCertificateTest < V3Test
  include Forking

  def test_a_worker_that_cannot_read_the_key_keeps_that_of_its_parent_and_warns
    Dir.mktmpdir do |folder|
      files = { cert_file: "#{folder}/cert.pem", key_file: "#{folder}/key.pem" }
      request = %w[openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=app]
      Open3.capture2e(*request, "-out", files[:cert_file], "-keyout", files[:key_file])
      log = StringIO.new
      shared = client(logger: Logger.new(log, level: :warn), **files)
      shared.kv.put(key, "1")
      outcome = in_child do
        Process.uid.zero? ? Process::Sys.setuid(65_534) : File.chmod(0, files[:key_file])
        [shared.kv[key], shared.close || log.string[/parent process.*Permission denied/] && "warned"]
      end
      assert_equal %w[1 warned], outcome
    end
  end
end
