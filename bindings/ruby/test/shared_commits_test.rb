require_relative "cluster"

# The blocks of update and transact under the setting combine_updates.
class SharedCommitsTest < V3Test
  def setup
    @combining = client(namespace: key, request_timeout: PATIENCE, combine_updates: true).kv
    @limit = EtcdClient::Context.new(timeout: PATIENCE)
  end

  def increment = @combining.update("n") { |value| Integer(value || 0).succ.to_s }.to_i

  # Yields to give up on each uncommitted value, and keeps the first one from being committed.
  def refuse_uncommitted
    over = refused = false
    threads = Array.new(4) { quiet_thread { increment until over } }
    loop do
      @combining.transact(context: @limit) do |stm|
        next stm["n"] = "0" unless stm.get("n")&.mod_revision&.zero?

        stm["n"] = "no number"
        yield "confirmed" if refused
        refused = kv.put("n", "0")
        yield "never committed"
      end
    end
  ensure
    over = true
    threads.each(&:join)
  end

  def test_combined_updates_count_exactly_in_fewer_revisions
    threads = Array.new(8) { quiet_thread { Array.new(10) { increment } } }
    assert_equal [(1..80).to_a, "80"], [threads.flat_map(&:value).sort, kv["n"]]
    assert_operator kv.get("n").first.version, :<, 80
  end

  def test_only_a_confirmed_refusal_reaches_the_caller
    assert_equal "confirmed", assert_raises(KeyError) { refuse_uncommitted { |reason| raise KeyError, reason } }.message
    assert_equal("confirmed", refuse_uncommitted { |reason| break reason })
    assert_equal "confirmed", -> { refuse_uncommitted { |reason| return reason } }.call
    assert_equal "confirmed", catch(:out) { refuse_uncommitted { |reason| throw :out, reason } }
  end

  def test_a_failed_confirmation_shows_the_refusal
    failure = assert_raises(EtcdClient::Canceled) do
      refuse_uncommitted do
        @limit.cancel
        raise KeyError
      end
    end
    assert_kind_of KeyError, failure.cause
  end

  def test_a_timeout_that_the_block_has_rescued_is_no_interrupt
    reported = refuse_uncommitted do |reason|
      Timeout.timeout(0.001) { sleep }
    rescue Timeout::Error
      break reason
    end
    assert_equal "confirmed", reported
  end

  def test_an_interrupt_waits_for_no_commit
    reasons = []
    [Interrupt, Timeout::Error].each { |kind| assert_raises(kind) { refuse_uncommitted { |reason| reasons.push(reason) && raise(kind) } } }
    quiet_thread { refuse_uncommitted { |reason| reasons.push(reason) && Thread.exit } }.join
    assert_equal ["never committed"] * 3, reasons
  end

  def test_a_timeout_is_not_taken_for_a_break
    reasons = []
    # It is held back until the block has an uncommitted value.
    Thread.handle_interrupt(Exception => :never) do
      assert_raises(Timeout::Error) do
        Timeout.timeout(0.001) do
          refuse_uncommitted do |reason|
            break unless reasons.push(reason).one?

            Thread.handle_interrupt(Exception => :immediate) { sleep }
          end
        end
      end
    end
    assert_equal ["never committed"], reasons
  end

  def test_an_interrupt_frees_the_stm_at_once
    leaked = nil
    assert_raises(Interrupt) { @combining.transact { |stm| (leaked = stm) && raise(Interrupt) } }
    assert_nil leaked.instance_variable_get(:@calls).pointer.contents.pointer
  end
end
