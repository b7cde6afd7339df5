require "etcd_client/testing"
require "json"
require "timeout"

RSpec.describe "A service under Puma in cluster mode" do # rubocop:disable Metrics/BlockLength -- it is a class of tests
  include EtcdClient::Testing

  let(:folder) { Dir.mktmpdir }
  let(:socket) { File.join(folder, "puma.sock") }
  let(:log) { File.join(folder, "log") }
  let(:answers) { [] }

  def start_puma
    variables = { "ETCDCTL_ENDPOINTS" => etcd_server.url, "NAMESPACE" => etcd_settings[:namespace] }
    form = defined?(FFI) ? "etcd_client" : "etcd_client/fiddle"
    program = RbConfig.ruby, "-I../lib", "-r#{form}", "-rpuma", "-rpuma/cli", "-e", "Puma::CLI.new(ARGV).run", "--"
    @puma = spawn(variables, *program, "-C", "puma.rb", "-b", "unix://#{socket}", chdir: __dir__, pgroup: true, %i[out err] => log)
    sleep 0.02 until File.socket?(socket)
  end

  def request
    response = UNIXSocket.open(socket) { |connection| connection.write("GET / HTTP/1.0\r\n\r\n") && connection.read }
    JSON.parse(response.split("\r\n\r\n", 2).last, symbolize_names: true)
  end

  # Sends several requests at once until two workers have answered with that color, and returns their process ids.
  def workers_with(color)
    loop do
      answers.concat(Array.new(4) { Thread.new { request } }.map(&:value))
      pids = answers.select { |answer| answer[:color] == color }.map { |answer| answer[:pid] }.uniq
      return pids if pids.size == 2
    end
  end

  def wait_for_end(pid)
    sleep 0.02 while Process.kill(0, pid)
  rescue Errno::ESRCH
    nil
  end

  after do |example|
    Process.kill("KILL", -@puma) && Process.wait(@puma) if @puma
    warn File.read(log) if example.exception
    FileUtils.rm_rf(folder)
  end

  it "gives each worker its own client, and leaves the master its lock" do
    Timeout.timeout(120) do
      etcd.kv.put("config/color", "blue")
      start_puma
      first, = workers_with("blue")
      master = etcd.lock_holder("master")

      # The worker closes the client as it ends, and the master forks another.
      Process.kill("TERM", first)
      wait_for_end(first)
      etcd.kv.put("config/color", "green")
      expect(workers_with("green")).not_to include(first)

      expect(etcd.kv["count"]).to eq(answers.size.to_s)
      expect(answers.map { |answer| answer[:inherited] }.uniq).to eq(["EtcdClient::Forked"])
      expect(etcd.lock_holder("master")).to eq(master).and be_truthy

      Process.kill("TERM", @puma)
      status = Process.wait2(@puma).last
      @puma = nil
      expect(status).to be_success
      expect(etcd.lock_holder("master")).to be_nil
      expect(File.read(log)).not_to match(/EtcdClient|etcd_client[ :]/)
    end
  end
end
