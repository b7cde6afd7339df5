# An etcd client: key-values, watches, leases, locks and the administration of a cluster.
#
# It calls libetcd_client through the ffi gem, or through Fiddle where ffi is missing. `require "etcd_client/fiddle"` always uses Fiddle.
require_relative "etcd_client/native" unless defined?(EtcdClient::Native)
require_relative "etcd_client/constants"
require_relative "etcd_client/code"
require_relative "etcd_client/interrupts"
require_relative "etcd_client/turn"
require_relative "etcd_client/slot"
require_relative "etcd_client/handle"
require_relative "etcd_client/census"
require_relative "etcd_client/written_keys"
require_relative "etcd_client/error"
require_relative "etcd_client/arguments"
require_relative "etcd_client/context"
require_relative "etcd_client/options"
require_relative "etcd_client/node"
require_relative "etcd_client/packed_nodes"
require_relative "etcd_client/response"
require_relative "etcd_client/member"
require_relative "etcd_client/result"
require_relative "etcd_client/pending_call"
require_relative "etcd_client/future"
require_relative "etcd_client/event_reader"
require_relative "etcd_client/watcher"
require_relative "etcd_client/output"
require_relative "etcd_client/worker"
require_relative "etcd_client/poller"
require_relative "etcd_client/arrivals"
require_relative "etcd_client/log"
require_relative "etcd_client/connection"
require_relative "etcd_client/witness"
require_relative "etcd_client/hook"
require_relative "etcd_client/trace"
require_relative "etcd_client/calls"
require_relative "etcd_client/part"
require_relative "etcd_client/keys"
require_relative "etcd_client/key_value"
require_relative "etcd_client/kv_options"
require_relative "etcd_client/transaction"
require_relative "etcd_client/refusals"
require_relative "etcd_client/stm"
require_relative "etcd_client/kv_watcher"
require_relative "etcd_client/mirror"
require_relative "etcd_client/key_list"
require_relative "etcd_client/many_keys"
require_relative "etcd_client/kv"
require_relative "etcd_client/leases"
require_relative "etcd_client/held"
require_relative "etcd_client/lock"
require_relative "etcd_client/session"
require_relative "etcd_client/registration"
require_relative "etcd_client/coordination"
require_relative "etcd_client/membership"
require_relative "etcd_client/monitoring"
require_relative "etcd_client/auth"
require_relative "etcd_client/maintenance"
require_relative "etcd_client/settings"
require_relative "etcd_client/config"
require_relative "etcd_client/client"

module EtcdClient
  # Of the loaded library, such as "1.2.3".
  def self.library_version
    Native.etcd_version
  end

  # The same as major * 65536 + minor * 256 + patch.
  def self.library_version_number
    Native.etcd_version_number
  end

  # How the loaded library was built, for a bug report.
  def self.build_info
    Native.etcd_build_info
  end

  # The names of the settings that take text.
  def self.setting_names
    Output.of(:etcd_config_names, free: :etcd_strings_free) { |names| Member.strings(names) }
  end

  # The endpoints in the SRV records of a domain. `name_servers:`, such as "10.0.0.1:53", replace those of the system.
  def self.discover(domain, service: nil, name_servers: nil, context: nil, timeout: context ? nil : Config::REQUEST_TIMEOUT)
    names = Arguments.text("domain", domain), Arguments.optional_text("service", service)
    function, *servers = name_servers ? [:etcd_discover_srv_at, Arguments.strings("name_servers", name_servers)] : :etcd_discover_srv
    Worker.run(context, timeout) do |limit|
      Output.of(function, limit, *servers, *names, free: :etcd_strings_free) { |endpoints| Member.strings(endpoints) }
    end
  end
end
