module EtcdClient
  # A key that the library keeps in etcd, and writes again after a loss: Client#register. `close` deletes it. Once another program has
  # overwritten the key, calls raise ConditionFailed.
  class Registration < Held
    NAME = "registration".freeze
    CLOSE = :etcd_registration_close_async
    FREE = :etcd_registration_free

    # Waits until etcd has the key with the latest value.
    def wait(**limits)
      @calls.finish(Result::NOTHING, :etcd_registration_wait_async, **limits)
      self
    end

    # Writes another value, in the background.
    def update(value)
      Error.check(Native.etcd_registration_set_value(pointer, *Arguments.sized("value", value)), "registration")
      self
    end
  end
end
