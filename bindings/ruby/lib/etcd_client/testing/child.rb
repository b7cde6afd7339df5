require "fileutils"
require "tmpdir"

module EtcdClient
  module Testing
    # The process and the folder of a Server. They are apart from it, because its finalizer must not refer to it.
    class Child
      ADVICE = "Install etcd 3.4 or newer: `apt install etcd-server` on Debian and Ubuntu, `brew install etcd` on macOS, or " \
               "put the etcd of a release (https://etcd.io) into PATH.".freeze

      attr_reader :folder

      def initialize(program)
        @program = File.path(program)
        @parent = Process.pid
        @folder = Dir.mktmpdir("etcd-test-")
        @log = File.join(@folder, "log")
        @pid = nil
      end

      def own? = @parent == Process.pid
      def log = File.read(@log).scrub

      def spawn(flags)
        raise ServerError, "this etcd was closed; make a new Server" unless File.directory?(@folder)

        # etcd takes settings from these, and refuses to start where one meets a flag.
        unset = ENV.keys.grep(/\AETCD_(?!UNSUPPORTED_ARCH\z)/).to_h { |name| [name, nil] }
        Thread.handle_interrupt(Object => :never) { @pid = Process.spawn(unset, @program, *flags, in: File::NULL, %i[out err] => @log) }
      rescue Errno::ENOENT, Errno::EACCES => e
        raise ServerError, "cannot run #{@program}: #{e.message}. #{ADVICE}"
      end

      def running?
        @pid = nil if @pid && own? && Process.wait(@pid, Process::WNOHANG)
        !@pid.nil?
      rescue Errno::ECHILD
        # The application has waited for all its children.
        @pid = nil
        false
      end

      def kill
        raise ServerError, "this etcd was started before fork, and only the parent process can stop it" unless own?
        return unless running?

        Process.kill("KILL", @pid)
        sleep 0.001 while running?
      end

      def remove(_id = nil)
        return unless own?

        kill
        FileUtils.rm_rf(@folder)
        nil
      end
    end
    private_constant :Child
  end
end
