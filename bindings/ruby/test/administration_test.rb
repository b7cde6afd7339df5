require "tmpdir"
require_relative "cluster"

# These tests change a whole cluster, so they have an etcd of their own.
class AdministrationTest < V3Test
  def self.endpoint
    @endpoint ||= begin
      script = File.expand_path("../../../scripts/with-etcd", __dir__)
      server = IO.popen([script, "--flag", "--bcrypt-cost=4", "sh", "-c", 'echo "$ETCD_ENDPOINTS"; cat'], "r+")
      Minitest.after_run { server.close }
      server.readline(chomp: true)
    end
  end

  def endpoint = self.class.endpoint
  def connect(**settings) = client(endpoint, protocol: 3, request_timeout: PATIENCE, **settings)
  def v3 = @v3 ||= connect
  def auth = v3.auth
  def maintenance = v3.maintenance

  def test_roles
    auth.add_role("team")
    auth.grant_range("team", "a/", :write, prefix: true)
    assert_equal [["a/", "a0", :write]], auth.ranges_of("team").map(&:to_a)
    auth.revoke_range("team", "a/", range_end: "a0")
    auth.grant_paths("team", "/app/*", :read)
    assert_equal({ read: ["/app/*"], write: [] }, auth.paths_of("team"))
    auth.revoke_paths("team", ["/app/*"], :read)
    assert_empty auth.ranges_of("team")
    auth.remove_role("team")
    refute_includes auth.roles, "team"
  end

  def test_users
    auth.add_role("reader")
    auth.add_user_without_password("service")
    auth.grant_roles("service", ["reader"])
    assert_equal ["reader"], auth.roles_of("service")
    auth.revoke_roles("service", "reader")
    assert_includes auth.users, "service"
    auth.remove_user("service")
    assert_equal EtcdClient::Code::USER_NOT_FOUND, assert_raises(EtcdClient::AuthError) { auth.roles_of("service") }.code
  end

  def test_authentication
    %w[root bob].each { |user| auth.add_user(user, "old") }
    auth.change_password("root", "new")
    refute auth.enabled?
    auth.enable
    root = connect(username: "root", password: "new").auth
    assert root.enabled?
    assert_operator root.revision, :>, 1 unless v3.server_version.server.start_with?("3.4")
    refusal = assert_raises(EtcdClient::Error) { connect(username: "bob", password: "wrong").kv["a"] }.message
    assert_includes refusal, "username: and password:"
    refute_match C_NAME, refusal
    bob = connect(username: "bob", password: "old")
    assert_raises(EtcdClient::PermissionDenied) { bob.kv["a"] }
    assert_raises(TypeError) { bob.set_credentials(nil, nil) }
    bob.set_credentials("root", "new")
    assert_nil bob.kv["only for root"]
  ensure
    root&.disable
    connect.auth.remove_user("root")
  end

  def test_a_loop_that_keeps_going_outlasts_a_changed_password
    %w[root carol].each { |user| auth.add_user(user, "old") }
    auth.enable
    root = connect(username: "root", password: "old")
    root.auth.grant_roles("carol", "root")
    carol = connect(username: "carol", password: "old")
    mirror = carol.kv.mirror("m/").wait
    refusals = []
    mirror.define_singleton_method(:wait_for_change) do |*arguments, **limits|
      super(*arguments, **limits)
    rescue EtcdClient::ApiError
      refusals << Process.clock_gettime(Process::CLOCK_MONOTONIC) if Thread.current[:counted]
      raise
    end
    plain = waiting_thread { mirror.each_state { nil } }
    lasting = waiting_thread { mirror.each_state(keep_going: true).find { |state| (Thread.current[:counted] = true) && state["m/a"] } }
    assert_output("", /\Aetcd_client: the mirror may be out of date: .*\n\z/) do
      root.auth.change_password("carol", "new")
      assert_raises(EtcdClient::ApiError) { mirror.wait(:current) }
      assert_raises(EtcdClient::ApiError) { plain.join(PATIENCE) }
      assert_raises(EtcdClient::ApiError) { patiently { carol.kv.mirror("m/").each_state(keep_going: true) { flunk } } }
      eventually { refusals.last - refusals.first > 1 if refusals.any? }
    end
    assert_operator refusals.size, :<, 30
    carol.set_credentials("carol", "new")
    root.kv.put("m/a", "1")
    assert_equal({ "m/a" => "1" }, patiently { lasting.value })
  ensure
    root&.auth&.disable
    %w[root carol].each { |user| connect.auth.remove_user(user) }
  end

  def test_a_learner
    first, second = Array.new(2) { "http://127.0.0.1:#{silent_server.addr[1]}" }
    learner = v3.add_member(first, learner: true)
    assert learner.learner?
    assert_equal EtcdClient::Code::LEARNER_NOT_READY, assert_raises(EtcdClient::MembersError) { v3.promote_member(learner.id) }.code
    # Old etcd can drop a member change that directly follows another, so a write comes between them.
    kv.put("a", "")
    v3.remove_member(learner.id)
    kv.put("a", "")
    both = v3.add_member([first, second], learner: true)
    assert_equal [[first, second].sort, true], [both.peer_urls.sort, both.learner?]
    kv.put("a", "")
    v3.remove_member(both.id)
    kv.put("a", "")
    v3.update_member(v3.leader.id, [second])
    assert_equal [[second]], v3.members.map(&:peer_urls)
  end

  def test_maintenance
    revision = Array.new(2) { kv.put("a", "1").revision }.last
    kv.compact(revision, physical: true)
    assert_raises(EtcdClient::Compacted) { kv.get("a", revision: revision - 1) }
    kv.put("a", "2")
    assert_equal revision, maintenance.hash_kv.compact_revision
    maintenance.defragment(endpoint)
    maintenance.disarm
    status = maintenance.status(endpoint)
    assert_equal [v3.leader.id, revision + 1, false, []], [status.member_id, status.revision, status.learner?, status.errors]
    maintenance.move_leader(status.member_id)
    minor = status.version.split(".")[1].to_i
    assert_match(/\A3\.#{minor}/, maintenance.downgrade(:validate, "3.#{minor - 1}")) if minor > 4
  end

  def test_a_transact_runs_again_if_its_revision_was_compacted
    runs = 0
    kv.transact do |stm|
      stm["first"]
      kv.compact(Array.new(2) { kv.put("other", "").revision }.last) if (runs += 1) == 1
      stm["second"] = "#{stm['second']}run #{runs}"
    end
    assert_equal "run 2", kv["second"]
  end

  def test_a_snapshot_reports_on_the_calling_thread
    Dir.mktmpdir do |folder|
      last = nil
      maintenance.snapshot(endpoint, "#{folder}/db") { |*bytes| last = [*bytes, Thread.current] }
      assert_in_delta File.size("#{folder}/db"), last.first, 32 # the digest
      assert_equal [0, Thread.current], last.drop(1)
      assert_raises(IOError) { maintenance.snapshot(endpoint, "#{folder}/db") { raise IOError } }
      assert_equal ["db"], Dir.children(folder)
    end
  end

  def test_reachability
    v3.endpoints = dead_endpoint
    changes = []
    patiently do
      v3.each_reachability(interval: 0.02) do |reachable, error|
        changes << [reachable, error.is_a?(EtcdClient::Error)]
        GC.start
        reachable ? v3.close : v3.endpoints = [endpoint]
      end
    end
    assert_equal [[false, true], [true, false]], changes.first(2)
    assert_includes v3.metrics(prefix: "shop"), "# TYPE shop_"
  end

  def test_auto_sync
    v3.endpoints = endpoint.sub("127.0.0.1", "localhost")
    v3.start_auto_sync(interval: 0.02)
    eventually { v3.endpoints.include?(endpoint) }
    v3.stop_auto_sync
  end

  def test_statistics_need_v2
    either = connect(protocol: :auto).tap(&:members)
    return assert_raises(EtcdClient::Unsupported) { either.stats("self") } if either.protocol == 3

    assert_includes either.stats("store"), "getsSuccess"
  end

  def test_discovery_asks_the_given_name_server
    server = opened(UDPSocket.new).tap { |socket| socket.bind("127.0.0.1", 0) }
    context = EtcdClient::Context.new
    call = quiet_thread { EtcdClient.discover("example.test", name_servers: "127.0.0.1:#{server.addr[1]}", context: context) }
    assert_includes patiently { server.recv(512) }, "_etcd-client"
    context.cancel
    assert_raises(EtcdClient::Error) { call.value }
  end
end
