require "open3"
require "rbconfig"
require "tmpdir"
require_relative "../../../packaging/ruby/native_files"
require_relative "cluster"

class LibraryTest < Minitest::Test
  FORM = EtcdClient::Native.const_defined?(:HANDLE) ? "etcd_client/fiddle" : "etcd_client"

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

  # What a program says that loads the gem without the variable, in a system that has a good library.
  def output_with_load_path(*folders)
    variables = { "ETCD_CLIENT_LIBRARY" => nil, "LD_LIBRARY_PATH" => File.dirname(EtcdClient::Library.path) }
    load_path = [*folders, File.expand_path("../lib", __dir__)].join(File::PATH_SEPARATOR)
    Open3.capture2e(variables, RbConfig.ruby, "-I", load_path, "-r", FORM, "-e", "print EtcdClient.library_version").first
  end

  def test_only_a_gem_that_was_built_without_a_library_loads_that_of_the_system
    assert_equal EtcdClient.library_version, output_with_load_path
    packaged = File.expand_path("../../../packaging/ruby/lib", __dir__)
    assert_includes output_with_load_path(packaged), "Install the libetcd_client gem again"
    Dir.mktmpdir do |built|
      FileUtils.mkdir_p("#{built}/etcd_client/native")
      File.write("#{built}/etcd_client/native/location.rb", NativeFiles::LOCATION)
      assert_includes output_with_load_path(packaged, built), "cannot load #{File.realpath(built)}/etcd_client/native/lib/"
    end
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
