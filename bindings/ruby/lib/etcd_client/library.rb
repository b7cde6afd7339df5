module EtcdClient
  # Names the shared library: that of ETCD_CLIENT_LIBRARY, or else the one for which the gem was built.
  module Library
    FOLDER, NAME = case RUBY_PLATFORM
                   when /mingw|mswin/ then %w[bin etcd_client.dll]
                   when /darwin/ then %w[lib libetcd_client.0.dylib]
                   else %w[lib libetcd_client.so.0]
                   end.map(&:freeze)

    class << self
      def path
        from_environment || (root ? File.join(root, FOLDER, NAME) : NAME)
      end

      # The path of a file that came with the gem, such as "share/man/man1/etcdc.1", or nil.
      def bundled(file)
        File.join(root, file) if root && File.exist?(File.join(root, file))
      end

      # The message for a library that did not load.
      def advice(error)
        platform = RUBY_PLATFORM.delete_suffix("-gnu")
        remedy = if from_environment
                   "Set ETCD_CLIENT_LIBRARY to the path of a #{NAME} for #{RUBY_PLATFORM}, or unset it."
                 elsif root
                   "Install the libetcd_client gem for #{platform}, or set ETCD_CLIENT_LIBRARY to the path of another #{NAME}."
                 else
                   "Install the libetcd_client gem for #{platform}, which contains the library, or install the library in the " \
                     "system, or set ETCD_CLIENT_LIBRARY to its path."
                 end
        "cannot load #{path}: #{error.message}\n#{remedy}"
      end

      # The message for a library that lacks a function.
      def too_old(function)
        advice(LoadError.new("it has no function #{function}. The library must be at least as new as this gem."))
      end

      private

      def from_environment
        named = ENV.fetch("ETCD_CLIENT_LIBRARY", "")
        named unless named.empty?
      end

      # Not require_relative: a gem with a library has its own file of this name, earlier in the load path.
      def root
        require "etcd_client/location"
        ROOT
      rescue LoadError => e
        raise LoadError, "#{e.message}\nInstall the libetcd_client gem again, or set ETCD_CLIENT_LIBRARY to the path of a #{NAME}."
      end
    end
  end
end
