module EtcdClient
  module Library
    # The folder of the library and etcdc inside the gem. This gem has none, and loads the system's library.
    ROOT = nil
  end
end
