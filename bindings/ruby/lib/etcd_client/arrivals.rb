module EtcdClient
  # Wakes the fibers that wait for a Future. One thread serves the whole process, however many wait.
  class Arrivals < Poller
    CREATION = Mutex.new

    # A Queue that is closed when an etcd_future is ready, or as soon as nobody can tell any more.
    def self.gate_for(future)
      CREATION.synchronize { @current&.running? ? @current : (@current = new) }.gate_for(future)
    end

    def initialize
      super(%i[pointer pointer])
      # By the future's address, which is not used again before its callback has run.
      @gates = {}
      start("etcd_client fibers")
    end

    def gate_for(future)
      Thread.handle_interrupt(Object => :never) do
        gate = @gates[future.to_i] = Queue.new
        note(nil, future) unless Native.etcd_future_on_ready(future, @queue, @callback, nil, nil).zero? && running?
        gate
      end
    end

    private

    def note(_, future) = @gates.delete(future.to_i)&.close

    def ended
      @gates.shift.last.close until @gates.empty?
    end
  end
  private_constant :Arrivals
end
