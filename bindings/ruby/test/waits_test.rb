require_relative "cluster"
require_relative "scheduler"

# A wait needs no thread of its own.
class WaitsTest < V3Test
  EACH = 10

  # Each takes a context, and waits until that ends.
  def waits(**settings)
    etcd = client(namespace: key, request_timeout: PATIENCE, **settings)
    silent = @silent = client("http://127.0.0.1:#{silent_server.addr[1]}", request_timeout: PATIENCE, **settings)
    mirror = etcd.kv.mirror("m/").wait
    session = etcd.session
    registration = silent.register("service", "")
    v3.lock("job")
    [
      ->(context) { silent.kv.watch("a").ready(context: context) }, ->(context) { etcd.watch(key).next(context: context) },
      ->(context) { mirror.wait(2**60, context: context) }, ->(context) { mirror.wait_for_change(mirror.revision, context: context) },
      ->(context) { etcd.lock("job", context: context) }, ->(context) { session.lock("job", context: context) },
      ->(context) { silent.try_lock("job", context: context) }, ->(context) { silent.session(context: context) },
      ->(context) { registration.wait(context: context) }, ->(context) { context.wait and raise context.error }
    ] * EACH
  end

  def teardown
    # It cannot revoke what it may hold, and need not try for long.
    @silent&.close(timeout: 0.01)
    super
  end

  def test_waiting_threads_start_no_others
    all = waits
    context = EtcdClient::Context.new
    before = Thread.list
    threads = all.map { |wait| quiet_thread { assert_raises(EtcdClient::Canceled) { wait.call(context) } } }
    eventually { threads.all?(&:stop?) }
    assert_empty Thread.list - before - threads
    context.cancel
    patiently { threads.each(&:join) }
  end

  { "" => {}, "_with_a_hook" => { after_call: ->(_) {} } }.each do |suffix, settings|
    define_method("test_waiting_fibers#{suffix}_share_one_thread") do
      all = waits(**settings)
      context = EtcdClient::Context.new
      before = Thread.list
      started = nil
      fibers = quiet_thread do
        Fiber.set_scheduler(Scheduler.new)
        all.each { |wait| Fiber.schedule { assert_raises(EtcdClient::Canceled) { wait.call(context) } } }
        started = (Thread.list - before - [Thread.current]).map(&:name)
        context.cancel
      end
      assert fibers.join(PATIENCE)
      assert_empty started - ["etcd_client fibers", "FFI Callback Dispatcher"]
    end
  end
end
