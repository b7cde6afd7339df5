module EtcdClient
  # The owner of one C object. It exists before the object does, so no interrupt finds a pointer without an owner.
  # It is freed at the end of Slot.open, or else by a Handle. A C function takes it in place of the pointer.
  class Slot
    # Yields a Slot, and frees it however the block ends.
    def self.open(free)
      slot = new(free)
      Interrupts.ensuring(-> { slot.free }) { yield slot }
    end

    # `free` is the name of the C function.
    def initialize(free)
      @free = free
      @place = nil
      @pointer = nil
      @filling = false
    end

    # For a C function that writes the object to an argument.
    def place = @place ||= Native.place

    # For a C function that returns the object: the block calls it, and does nothing else.
    def fill
      Thread.handle_interrupt(Interrupts::NEVER) do
        @filling = true
        @pointer = yield
        @filling = false
      end
      @pointer or raise NoMemoryError, "no memory for an object of the etcd client"
    end

    # Whether a signal's handler has raised inside `fill`, so that there may be an object which nobody can free.
    def lost? = @filling && !@pointer

    # nil while it is empty, and after `free`.
    def pointer = @pointer ||= @place && Native.object_in(@place)

    # What ffi and Fiddle ask of an argument.
    def to_ptr = pointer || Native::NULL
    def to_i = pointer.to_i

    def free
      object = @pointer || pointer
      # In one step, so that only one thread frees it.
      function, @free, @pointer, @place = @free, nil, nil, nil # rubocop:disable Style/ParallelAssignment
      Native.send(function, object) if function && object
    end

    # What the garbage collector does.
    def collect = free
  end
  private_constant :Slot
end
