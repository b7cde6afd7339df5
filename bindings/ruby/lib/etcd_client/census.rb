module EtcdClient
  # Counts the open objects of one kind, and starts the garbage collector when they become many. The collector is paced by Ruby's
  # heap, and cannot see the descriptors, threads and buffers that a dropped object holds in the library.
  class Census
    # How many more objects may be open than after the last full collection. A quarter of those is added, so that a program that
    # needs thousands causes few collections.
    ALLOWANCE = 32

    def initialize
      @open = {}
      @in_use = 0
    end

    # Counts a Handle until `remove`, or until it is collected.
    def add(handle)
      collect if crowded?
      ObjectSpace.define_finalizer(handle, finalizer)
      @open[handle.object_id] = true # rubocop:disable Lint/HashCompareByIdentity -- a finalizer gets only the id
    end

    def remove(handle) = forget(handle.object_id)

    private

    # Made here, where it cannot refer to the Handle.
    def finalizer = proc { |id| forget(id) }

    def forget(id)
      @open.delete(id)
      @in_use = [@in_use, @open.size].min
    end

    def crowded? = @open.size >= @in_use + (@in_use / 4) + ALLOWANCE

    # A minor collection finds what was dropped young, and takes little time however large the heap is.
    def collect
      GC.start(full_mark: false)
      return unless crowded?

      GC.start
      @in_use = @open.size
    end

    CLIENTS = new
    # The watchers of the v3 API, and the mirrors. The library itself pauses the unread watchers of the keys API.
    WATCHES = new
  end
  private_constant :Census
end
