# Bundler.require loads the file that has the gem's name.
require_relative "etcd_client"
