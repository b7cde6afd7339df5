# The same example without the ffi gem: by Fiddle, which comes with Ruby.
$LOAD_PATH.unshift File.join(__dir__, "lib") # Only needed in the source tree, where the gem is not installed.
require "etcd_client/fiddle"
require_relative "example"
