require "fileutils"
require "tmpdir"

# Puts the library, etcdc and their documents into the gem, and tells EtcdClient::Library where they are.
module NativeFiles
  PATTERNS = %w[
    lib/libetcd_client.{so.0,0.dylib}
    bin/{etcdc,etcd_client.dll}
    share/man/man1/etcdc.1
    share/{bash-completion,fish,zsh}/*/*etcdc*
    share/doc/libetcd_client/{*LICEN[CS]E*,sbom.cdx.json}
  ].freeze
  LOCATION = "EtcdClient::Library::ROOT = __dir__\n".freeze

  # Copies them from an unpacked release to `lib`, a folder of the gem's load path.
  def self.copy(tree, lib)
    Dir.glob(PATTERNS, base: tree).each do |file|
      destination = File.join(lib, "etcd_client/native", file)
      FileUtils.mkdir_p(File.dirname(destination))
      FileUtils.cp(File.join(tree, file), destination)
    end
    File.write(File.join(lib, "etcd_client/native/location.rb"), LOCATION)
  end

  # The same from ETCD_CLIENT_PREBUILT, or from a build by cargo.
  def self.build(lib)
    Dir.mktmpdir("libetcd_client") do |work|
      tree = File.join(work, "tree")
      # Otherwise cargo's intermediate files would stay in the installed gem.
      environment = { "CARGO_TARGET_DIR" => ENV.fetch("CARGO_TARGET_DIR", File.join(work, "target")) }
      system(environment, File.expand_path("../tree", __dir__), "--bundle", tree) or
        abort "The gem's library could not be built. To use a libetcd_client that is already installed, set ETCD_CLIENT_SYSTEM=1."
      copy(tree, lib)
    end
  end
end
