# For a Gemfile with `path:` to this folder: the Ruby code alone, over ffi and an installed library.
Gem::Specification.load(File.expand_path("../../libetcd_client.gemspec", __dir__)).dup.tap do |spec|
  spec.extensions = []
  spec.executables = []
  spec.require_paths = ["lib"]
  spec.files = Dir.glob(["lib/**/*.rb", "README.md"], base: __dir__)
  spec.dependencies.clear
  spec.add_dependency "ffi", "~> 1.15"
end
