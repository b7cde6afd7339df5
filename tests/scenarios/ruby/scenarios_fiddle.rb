# The same scenarios without the ffi gem: by Fiddle, which comes with Ruby.
require_relative "../../../bindings/ruby/lib/etcd_client/fiddle"
require_relative "scenarios"
