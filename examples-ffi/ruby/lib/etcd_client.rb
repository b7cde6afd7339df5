# An etcd client: keys, watches and members.
#
# It calls libetcd_client through the ffi gem, or through Fiddle where ffi is missing. `require "etcd_client/fiddle"` always uses Fiddle.
require_relative "etcd_client/native" unless defined?(EtcdClient::Native)
require_relative "etcd_client/error"
require_relative "etcd_client/arguments"
require_relative "etcd_client/context"
require_relative "etcd_client/options"
require_relative "etcd_client/response"
require_relative "etcd_client/member"
require_relative "etcd_client/future"
require_relative "etcd_client/watcher"
require_relative "etcd_client/config"
require_relative "etcd_client/client"

module EtcdClient
  # Of the loaded library, such as "0.1.0".
  def self.library_version
    Native.etcd_version
  end

  # The same as major * 65536 + minor * 256 + patch.
  def self.library_version_number
    Native.etcd_version_number
  end
end
