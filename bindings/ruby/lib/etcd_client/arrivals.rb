module EtcdClient
  # Wakes the fibers that wait for a call or a Context. One thread serves the whole process, however many wait.
  class Arrivals < Poller
    CREATION = Turn.new

    # Waits until the callback that `function` registers for a C object has run, or nobody can tell any more.
    def self.wait(function, object)
      current = @current
      current = CREATION.take { Interrupts.deferred { @current&.running? ? @current : (@current = new) } } unless current&.running?
      current.gate_for(function, object).pop
    end

    def initialize
      super(%i[pointer pointer])
      # Freeing it at the exit would make a thread of the library run the hooks of unfinished calls.
      ObjectSpace.undefine_finalizer(@queue)
      # A Queue to close and the object, by the object's address, which is not used again before its callback has run.
      @gates = {}
      start("etcd_client fibers")
    end

    def gate_for(function, object)
      address = object.to_i
      entry = [Queue.new, object]
      Interrupts.ensuring(-> { open_gate(address) if @gates[address].equal?(entry) }, only_failure: true) do
        # An etcd_future has one callback, however many wait.
        first = @gates[address] ||= entry
        open_gate(address) if first.equal?(entry) && !register(function, object)
        first.first
      end
    end

    private

    def register(function, object) = Native.send(function, object, @queue, @callback, object, nil).zero? && running?
    def note(object, _) = open_gate(object.to_i)
    def open_gate(address) = @gates.delete(address)&.first&.close

    def ended
      open_gate(@gates.keys.first) until @gates.empty?
    end
  end
  private_constant :Arrivals
end
