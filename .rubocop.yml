# The default cops, changed where the Ruby code of this project has another style.

# The width of the code in the other languages.
Layout/LineLength:
  Max: 140

# Double quotes, as in the other languages.
Style/StringLiterals:
  EnforcedStyle: double_quotes

# No file has this comment, and a literal should behave alike in all files of the gem.
Style/FrozenStringLiteralComment:
  Enabled: false

# The options of a call are keyword arguments, and etcd decides how many there are.
Metrics/ParameterLists:
  CountKeywordArgs: false

# A test or a scenario is a straight list of calls and assertions, and its name says what it shows.
Metrics/AbcSize:
  Exclude: ["**/{test,tests}/**/*"]
Metrics/MethodLength:
  Exclude: ["**/{test,tests}/**/*"]
Style/Documentation:
  Exclude: ["**/{test,tests}/**/*"]

AllCops:
  # The oldest Ruby that the gem supports.
  TargetRubyVersion: 3.0
  # Cops that are not yet among the defaults differ from one version of RuboCop to the next.
  NewCops: disable
  SuggestExtensions: false
  inherit_mode:
    merge: [Include, Exclude]
  Include: ["**/*.rb.in"]
  Exclude:
    # A symbolic link, and what builds write.
    - "examples-ffi/**/*"
    - "{target,target-support,stage,build,dist}/**/*"
    # The files that are older than this check. Add none.
    - bindings/ruby/example.rb
    - bindings/ruby/example_fiddle.rb
    - bindings/ruby/lib/etcd_client.rb
    - bindings/ruby/lib/etcd_client/arguments.rb
    - bindings/ruby/lib/etcd_client/auth.rb
    - bindings/ruby/lib/etcd_client/calls.rb
    - bindings/ruby/lib/etcd_client/client.rb
    - bindings/ruby/lib/etcd_client/code.rb
    - bindings/ruby/lib/etcd_client/config.rb
    - bindings/ruby/lib/etcd_client/context.rb
    - bindings/ruby/lib/etcd_client/coordination.rb
    - bindings/ruby/lib/etcd_client/error.rb
    - bindings/ruby/lib/etcd_client/fiddle.rb
    - bindings/ruby/lib/etcd_client/functions.rb
    - bindings/ruby/lib/etcd_client/future.rb
    - bindings/ruby/lib/etcd_client/held.rb
    - bindings/ruby/lib/etcd_client/key_value.rb
    - bindings/ruby/lib/etcd_client/kv.rb
    - bindings/ruby/lib/etcd_client/kv_options.rb
    - bindings/ruby/lib/etcd_client/kv_watcher.rb
    - bindings/ruby/lib/etcd_client/leases.rb
    - bindings/ruby/lib/etcd_client/library.rb
    - bindings/ruby/lib/etcd_client/lock.rb
    - bindings/ruby/lib/etcd_client/maintenance.rb
    - bindings/ruby/lib/etcd_client/member.rb
    - bindings/ruby/lib/etcd_client/membership.rb
    - bindings/ruby/lib/etcd_client/mirror.rb
    - bindings/ruby/lib/etcd_client/monitoring.rb
    - bindings/ruby/lib/etcd_client/native.rb
    - bindings/ruby/lib/etcd_client/native_ffi.rb
    - bindings/ruby/lib/etcd_client/native_fiddle.rb
    - bindings/ruby/lib/etcd_client/options.rb
    - bindings/ruby/lib/etcd_client/output.rb
    - bindings/ruby/lib/etcd_client/registration.rb
    - bindings/ruby/lib/etcd_client/response.rb
    - bindings/ruby/lib/etcd_client/session.rb
    - bindings/ruby/lib/etcd_client/transaction.rb
    - bindings/ruby/lib/etcd_client/watcher.rb
    - bindings/ruby/lib/etcd_client/worker.rb
    - bindings/ruby/lib/libetcd_client.rb
    - bindings/ruby/libetcd_client.gemspec
    - tests/scenarios/ruby/scenarios.rb
    - tests/scenarios/ruby/scenarios_fiddle.rb
    - tests/scenarios/ruby/scenarios_v3.rb
    - tests/scenarios/ruby/scenarios_v3_fiddle.rb
    - bindings/ruby/test/administration_test.rb
    - bindings/ruby/test/all.rb
    - bindings/ruby/test/arguments_test.rb
    - bindings/ruby/test/binary_test.rb
    - bindings/ruby/test/calls_test.rb
    - bindings/ruby/test/cluster.rb
    - bindings/ruby/test/config_test.rb
    - bindings/ruby/test/errors_test.rb
    - bindings/ruby/test/header_test.rb
    - bindings/ruby/test/kv_test.rb
    - bindings/ruby/test/kv_watcher_test.rb
    - bindings/ruby/test/library_test.rb
    - bindings/ruby/test/lock_test.rb
    - bindings/ruby/test/memory_test.rb
    - bindings/ruby/test/readme_test.rb
    - bindings/ruby/test/v3.rb
    - bindings/ruby/test/watcher_test.rb
    - libetcd_client.gemspec
    - packaging/recipes/libetcd-client.rb.in
    - packaging/ruby/exe/etcdc
    - packaging/ruby/extconf.rb
    - packaging/ruby/gem
    - packaging/ruby/native_files.rb
    - tests/install/packages/debian/upgrade/programs/store.rb
    - tests/install/packages/ruby/use.rb
