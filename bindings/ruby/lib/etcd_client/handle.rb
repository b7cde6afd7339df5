module EtcdClient
  # A C object that only the process which made it can use. The garbage collector frees it.
  class Handle
    # `name` is what a message calls it, such as "lock".
    def initialize(pointer, free, name)
      @pointer = Native.owned(pointer, free)
      @name = name
      @process = Process.pid
    end

    def inherited? = @process != Process.pid

    def pointer
      raise Forked, "the #{@name} was made before fork, and stays with the parent process; make a new one in this process" if inherited?

      @pointer
    end

    def free = Native.free(@pointer)
  end
  private_constant :Handle
end
