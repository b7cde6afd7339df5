# The tests for a server that has v3 alone.
names = %w[binary guessed_ttl kv kv_many kv_watcher stm shared_commits lock shared_lock administration]
names.each { |name| require_relative "#{name}_test" }
