module EtcdClient
  # Keeps a Slot or a PendingCall beyond a block, until `free` or the garbage collector. The copies of an object share its Handle.
  # A C function takes it in place of the pointer, but whatever `free` may be called on is passed only inside `use`.
  class Handle
    # For the C object that the block's function returns.
    def self.of(free, name, &function) = new(Slot.new(free), name).tap { |handle| handle.contents.fill(&function) }

    # For the C object that the block's function writes to a place. The block also gets a place for an error.
    def self.written(free, name)
      new(Slot.new(free), name).tap { |handle| Error.check_call { |error| yield handle.contents.place, error } }
    end

    # Made here, where it cannot refer to the Handle.
    def self.finalizer(contents) = proc { contents.collect }

    attr_reader :contents

    # `name` is what a message calls it, such as "lock".
    def initialize(contents, name)
      @contents = contents
      @name = name
      @process = Process.pid
      @pointer = nil
      @users = 0
      @freed = false
      ObjectSpace.define_finalizer(self, Handle.finalizer(contents))
    end

    def inherited? = @process != Process.pid
    def freed? = @freed
    def to_ptr = @contents.to_ptr
    def to_i = @contents.to_i

    # Raises Forked in a child that has inherited the object.
    def checked
      raise Forked, "the #{@name} was made before fork, and stays with the parent process; make a new one in this process" if inherited?

      self
    end

    # Yields the pointer, which stays valid until the block ends. It counts instead of locking, so a trap can call it too.
    def use
      counted = @users += 1
      raise Closed, "the #{@name} is closed" if @freed

      yield @pointer ||= @contents.pointer
    ensure
      @users -= 1 if counted
      free if @freed
    end

    # The last thread that leaves `use` frees the object.
    def free
      Interrupts.ensuring(-> { @contents.free if @freed && @users.zero? }) { @freed = true }
      nil
    end
  end
  private_constant :Handle
end
