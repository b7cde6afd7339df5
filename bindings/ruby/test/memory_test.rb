require "etc"
require_relative "cluster"

class MemoryTest < ClusterTest
  COUNT = 50
  KIB = 300
  # What is never freed makes every round grow; Ruby's own heap, some of them.
  ROUNDS = 4

  def resident_kib
    File.read("/proc/self/statm").split[1].to_i * Etc.sysconf(Etc::SC_PAGESIZE) / 1024
  end

  def assert_that_nothing_stays(&work)
    skip "no /proc here" unless File.exist?("/proc/self/statm")
    grown = Array.new(ROUNDS) do
      before = resident_kib
      COUNT.times(&work)
      GC.start
      resident_kib - before
    end
    assert_operator grown.min, :<, COUNT * KIB / 2, "KiB in each round: #{grown}"
  end

  def test_responses_and_errors_are_freed
    shared = client
    shared.set(key, "x" * (KIB * 1024))
    assert_that_nothing_stays do
      shared.get(key)
      # The cause has the whole value.
      assert_raises(EtcdClient::CompareFailed) { shared.set(key, "", prev_value: "other") }
    end
  end

  def test_events_are_freed
    shared = client
    index = shared.set(key, "x" * (KIB * 1024)).index
    assert_that_nothing_stays { shared.watch(key, after_index: index - 1).next(timeout: 30) }
  end

  # Unlike a call that is waited for, a future whose value is never taken is left to the garbage collector.
  def test_what_is_forgotten_is_freed
    shared = client
    shared.set(key, "x" * (KIB * 1024))
    assert_that_nothing_stays do
      future = shared.get_async(key)
      sleep 0.001 until future.ready?
    end
  end
end
