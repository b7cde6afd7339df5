require_relative "cluster"

class LockTest < V3Test
  def entries = kv.get("job/", prefix: true).count

  def lose(lock)
    kv.delete(lock.key)
    assert lock.context.wait(timeout: PATIENCE)
  end

  def test_every_end_of_the_block_releases
    v3.try_lock("job") { break }
    assert_raises(IOError) { v3.try_lock("job") { raise IOError } }
    v3.try_lock("job", &:release)
    quiet_thread { v3.try_lock("job") { Thread.exit } }.join
    assert_equal 0, entries
  end

  def test_a_loss_is_reported_but_hides_no_exception
    assert_raises(EtcdClient::LeaseLost) { v3.lock("job") { |lock| lose(lock) } }
    assert_raises(EtcdClient::LeaseLost) { v3.lock("job") { |lock| break lose(lock) } }
    assert_raises(IOError) { v3.lock("job") { |lock| lose(lock) and raise IOError } }
  end

  def test_a_lost_lock_fences_writes
    lock = v3.lock("job")
    refute lock.context.wait(timeout: 0.01)
    kv.put_many({ "a" => "1" }, lock: lock)
    lose(lock)
    assert_kind_of EtcdClient::LeaseLost, lock.context.error
    assert_raises(EtcdClient::LeaseLost) { kv.delete("a", lock: lock) }
    assert_equal %w[a], assert_raises(EtcdClient::LeaseLost) { kv.put_many({ "a" => "2" }, lock: lock) }.not_written
    assert_raises(EtcdClient::LeaseLost) { kv.put_many_async({ "a" => "2" }, lock: lock).value }
    assert_equal "1", kv["a"]
    assert_raises(EtcdClient::LeaseLost) { kv.transaction(lock: lock) { |txn| txn.put("a", "1") } }
  end

  def test_a_thread_that_is_killed_at_any_moment_leaves_nothing
    30.times do |step|
      thread = quiet_thread { loop { v3.lock("job", ttl: 600) { nil } } }
      sleep step * 0.0003
      thread.kill
      assert thread.join(PATIENCE), "the kill was lost"
    end
    eventually { entries.zero? }
  end

  def test_closing_without_time_still_gives_up
    session = v3.session(ttl: 600)
    kv.put("job/session", "", lease: session)
    [session, v3.register("job/registration", "", ttl: 600).wait, v3.lock("job/lock", ttl: 600)].each do |held|
      assert_raises(EtcdClient::DeadlineExceeded) { held.close(timeout: 0) }
    end
    eventually { entries.zero? }
  end

  def test_ctrl_c_ends_a_wait_and_the_blocks_of_other_threads
    v3.lock("job")
    with_program(<<~RUBY) do |output, process|
      trap("INT", "DEFAULT")
      client = EtcdClient::Client.new(#{ENDPOINTS.dump}, namespace: #{key.dump}, request_timeout: #{PATIENCE})
      held = Queue.new
      Thread.new { client.lock("other", ttl: 600) { held.close and sleep } }
      Thread.new { client.kv.mirror("m/").each_state { nil } }
      held.pop
      client.lock("job")
    RUBY
      eventually { entries == 2 }
      Process.kill("INT", process.pid)
      assert_includes output.read, "Interrupt"
      assert_equal Signal.list["INT"], process.value.termsig
      assert_nil v3.lock_holder("other")
    end
  end

  def test_the_garbage_collector_releases_nothing
    contexts = quiet_thread { [v3.lock("job").context, v3.session.lock("other").context] }.value
    2.times { GC.start }
    assert_equal [false, false], contexts.map(&:ended?)
    v3.close
    assert_equal [true, true], contexts.map(&:ended?)
  end

  def test_holders_are_followed
    lock = v3.lock("job", value: "one")
    assert_equal "one", assert_raises(EtcdClient::Locked) { v3.try_lock("job") }.kv.value
    steps = [-> { lock.update("two") }, -> { lock.release }, -> { v3.close }]
    holders = patiently { v3.each_lock_holder("job").map { |holder| holder.tap { steps.shift.call } } }
    assert_equal(["one", "two", nil], holders.map { |holder| holder&.value })
  end

  def test_a_session_is_resumed_with_its_lock
    revision, lease = v3.session(ttl: 600) { |session| session.lock("job") { |lock| [lock.revision, session.detach] } }
    context = v3.resume_session(lease) do |session|
      assert_equal revision, session.try_lock("job").revision
      assert_includes 1..600, session.time_left
      session.context
    end
    assert_equal [EtcdClient::Canceled, 0], [context.error.class, entries]
  end

  def test_an_overwritten_registration_is_reported
    error = assert_raises(EtcdClient::ConditionFailed) do
      v3.register("service", "one") do |registration|
        registration.update("two").wait
        assert_equal "two", kv.put("service", "other", prev_kv: true).value
      end
    end
    assert_equal "other", error.kv.value
  end
end
