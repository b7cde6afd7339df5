class HeldStepsTest < StepsTest
  BLOCKS = {
    lock: ->(client) { client.lock("held", ttl: 600, &:context) },
    try_lock: ->(client) { client.try_lock("held", ttl: 600) { |lock| lock.update("1") } },
    session: ->(client) { client.session(ttl: 600) { |session| session.lock("held") { nil } } },
    registration: ->(client) { client.register("held", "1", ttl: 600, &:wait) }
  }.freeze

  BLOCKS.each do |name, action|
    define_method("test_the_block_of_a_#{name}") do
      in_each_way { |client| sweep(-> { action.call(client) }) { assert_nothing_held } }
    end
  end

  def test_a_lock_in_a_fiber
    in_each_way([:fiber]) { |client| sweep(-> { BLOCKS[:lock].call(client) }) { assert_nothing_held } }
  end

  def test_a_lock_with_a_hook
    in_each_way(after_call: ->(_) {}) { |client| sweep(-> { BLOCKS[:lock].call(client) }) { assert_nothing_held } }
  end

  def test_a_lock_without_a_block_is_returned_or_released
    in_each_way do |client|
      lock = nil
      sweep(-> { lock = client.lock("held", ttl: 600) }, before: -> { lock = nil }, handover: :hold) do
        lock&.release
        assert_nothing_held
      end
    end
  end

  def test_a_release_can_be_repeated
    in_each_way do |client|
      lock = nil
      sweep(-> { lock.release }, before: -> { lock = client.lock("held", ttl: 600) }) do
        assert_nil lock.release, @place
        refute_predicate lock, :held?
        assert_nothing_held
      end
    end
  end

  def test_a_waiter_leaves_the_queue
    v3.lock("queue")
    in_each_way do |client|
      wait = lambda do
        client.lock("queue", ttl: 600, timeout: 0.02)
      rescue EtcdClient::DeadlineExceeded
        nil
      end
      sweep(wait) { assert_nothing_held }
    end
  end
end
