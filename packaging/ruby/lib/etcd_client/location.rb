# In a gem with a library, this replaces the file of the same name in bindings/ruby/lib. It loads the one that NativeFiles has
# written beside the library, wherever in the load path RubyGems keeps what it builds.
require "etcd_client/native/location"
