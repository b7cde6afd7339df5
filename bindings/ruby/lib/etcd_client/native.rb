# Defines EtcdClient::Native through the ffi gem where that is installed, and through Fiddle otherwise.
backend = %w[ffi fiddle].find do |name|
  require name
  true
rescue LoadError
  false
end
unless backend
  raise LoadError, "libetcd_client needs the ffi gem or the fiddle gem, and could load neither. " \
                   "Run `bundle add ffi`, or `gem install ffi` if you don't use Bundler."
end

require_relative "native_#{backend}"
