require "async"
require "etcd_client/testing"

RSpec.describe "Tasks of the async gem" do # rubocop:disable Metrics/BlockLength -- it is a class of tests
  include EtcdClient::Testing

  # On a thread, so that a wait which stops all tasks fails the test.
  def reactor(&block)
    Thread.new { Async(&block).wait }.join(60) or raise "the tasks did not end"
  end

  it "take turns with a lock, while another follows a mirror" do
    reactor do |task|
      follower = task.async { etcd.kv.mirror("n") { |mirror| mirror.each_state { |state| break if state["n"] == "3" } } }
      jobs = Array.new(3) { task.async { etcd.lock("job") { |lock| etcd.kv.put("n", etcd.kv["n"].to_i.succ.to_s, lock: lock) } } }
      [*jobs, follower].each(&:wait)
    end
    expect(etcd.kv["n"]).to eq("3")
  end

  it "can time out in a watch, which loses nothing" do
    reactor do |task|
      watcher = etcd.kv.watch("a").ready
      expect { task.with_timeout(0.01) { watcher.next } }.to raise_error(Async::TimeoutError)
      etcd.kv.put("a", "1")
      expect(watcher.next.map(&:value)).to eq(["1"])
    end
  end

  it "release their lock when they are stopped" do
    reactor do |task|
      held = Queue.new
      holder = task.async { etcd.lock("job", ttl: 600) { held.push(true) && sleep(600) } }
      held.pop
      holder.stop
      expect(etcd.lock("job", &:held?)).to be(true)
    end
  end
end
