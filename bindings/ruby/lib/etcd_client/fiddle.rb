# Like `require "etcd_client"`, but uses Fiddle even where the ffi gem is installed.
require_relative "native_fiddle"
require_relative "../etcd_client"
