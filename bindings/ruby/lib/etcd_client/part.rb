module EtcdClient
  # What the parts of a Client share, such as Client#kv. They follow their client into a forked child.
  module Part
    def initialize(calls)
      @calls = calls
    end

    def inspect = "#<#{self.class}>"
  end
  private_constant :Part
end
