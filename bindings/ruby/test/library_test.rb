require "open3"
require "rbconfig"
require_relative "cluster"

class LibraryTest < Minitest::Test
  FORM = EtcdClient::Native.const_defined?(:HANDLE) ? "etcd_client/fiddle" : "etcd_client"

  def test_the_number_is_that_of_the_text
    major, minor, patch = EtcdClient.library_version.split(".").map(&:to_i)
    assert_equal major << 16 | minor << 8 | patch, EtcdClient.library_version_number
  end

  def test_fiddle_needs_no_gem
    refute defined?(FFI) if FORM == "etcd_client/fiddle"
    assert defined?(FFI) if FORM == "etcd_client"
  end

  def test_a_library_that_is_not_there_is_named
    lib = File.expand_path("../lib", __dir__)
    _, errors, = Open3.capture3({ "ETCD_CLIENT_LIBRARY" => "/not/there.so" }, RbConfig.ruby, "-I", lib, "-r", FORM, "-e", "")
    assert_includes errors, "/not/there.so"
    assert_includes errors, "ETCD_CLIENT_LIBRARY"
  end

  def test_a_library_that_lacks_a_function_raises_load_error_with_advice
    program = <<~RUBY
      require "etcd_client/functions"
      EtcdClient.send(:remove_const, :FUNCTIONS)
      EtcdClient::FUNCTIONS = { etcd_newer_function: [[], :void] }
      begin
        require "#{FORM}"
      rescue LoadError => e
        puts e.message
      end
    RUBY
    output, = Open3.capture2(RbConfig.ruby, "-I", File.expand_path("../lib", __dir__), stdin_data: program)
    assert_match(/etcd_newer_function.*as new as this gem.*ETCD_CLIENT_LIBRARY/m, output)
  end

  def test_the_gem_has_all_of_its_files
    specification = Gem::Specification.load(File.expand_path("../libetcd_client.gemspec", __dir__))
    assert_includes specification.files, "lib/etcd_client/native_fiddle.rb"
  end
end
