# The gem as Bundler installs it from a git URL. packaging/ruby/gem derives the platform gems from it.
Gem::Specification.new do |spec|
  spec.name = "libetcd_client"
  spec.version = File.read(File.join(__dir__, "Cargo.toml"), encoding: "UTF-8")[/^version = "(.+)"/, 1]
  spec.authors = ["The authors of libetcd_client"]
  spec.summary = "etcd client for Ruby"
  spec.description = "An etcd client with transactions, watches, leases, locks, and errors that say whether a write happened. " \
                     "It calls the shared library libetcd_client through the ffi gem or Fiddle."
  spec.licenses = ["MIT", "Apache-2.0"]
  spec.required_ruby_version = ">= 3.0"
  spec.require_paths = ["bindings/ruby/lib"]
  spec.rdoc_options = ["--exclude", "etcd_client/native/"]
  # Without the README, whose links need the source tree. packaging/ruby/gem adds a version that has none.
  spec.files = Dir.glob(["bindings/ruby/lib/**/*.rb", "LICENSE-*"], base: __dir__)

  # Older Rubies load Fiddle without this, and with it Bundler would compile a newer one for them.
  spec.add_dependency "fiddle", "~> 1.1" if Gem::Version.new(RUBY_VERSION) >= Gem::Version.new("3.5")

  unless ENV["ETCD_CLIENT_SYSTEM"] == "1"
    spec.extensions = ["packaging/ruby/extconf.rb"]
    # First, so that its location.rb wins, and the gem loads no library but its own.
    spec.require_paths = ["packaging/ruby/lib", "bindings/ruby/lib"]
    # What the extension needs in a gem from `gem build`. cargo reads the whole workspace, tests included.
    sources = %w[Cargo.* build.rs Makefile benches/targets.mk scripts/require-cargo
                 {src,include,packaging,scripts/generate,docs/man,examples-c}/**/* cli/{Cargo.toml,stub.c,src/**/*,completions/*}
                 bindings/etcd-cpp-api/include/**/* tests/**/*.{rs,toml,mk}]
    spec.files += Dir.glob(sources, base: __dir__).select { |file| File.file?(File.join(__dir__, file)) }.grep_v(/__pycache__/)
    spec.bindir = "packaging/ruby/exe"
    spec.executables = ["etcdc"]
  end
end
