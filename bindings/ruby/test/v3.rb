# The tests for a server that has v3 alone.
%w[binary kv kv_many kv_watcher stm shared_commits lock shared_lock administration].each { |name| require_relative "#{name}_test" }
