require "logger"
require_relative "cluster"

class LogTest < V3Test
  def logger(level, &write) = Logger.new(StringIO.new, level: level, formatter: ->(name, _, _, text) { write.call(name, text) && "" })
  def log_threads = Thread.list.select { |thread| thread.name == "etcd_client log" }

  def test_messages_arrive_while_the_program_does_nothing
    lines = Queue.new
    client(dead_endpoint, logger: logger(:warn) { |*line| lines << line }).kv.mirror("m/") do
      level, text = patiently { lines.pop }
      assert_equal "WARN", level
      assert_match(/\Aetcd_client: .*etcd-ruby-test\.sock/, text)
    end
  end

  def test_the_level_is_that_of_the_logger_and_close_delivers_the_rest
    levels = %i[debug warn].map do |level|
      names = []
      logged = client(logger: logger(level) { |name| names << name }, request_timeout: PATIENCE)
      logged.kv[key]
      logged.close
      names.include?("DEBUG")
    end
    assert_equal [[true, false], []], [levels, log_threads]
  end

  def test_a_logger_that_fails_is_reported_and_goes_on
    logged = client(logger: logger(:debug) { raise IOError, "broken" }, request_timeout: PATIENCE)
    assert_output(nil, /logger has failed.*broken.*logger has failed/m) do
      2.times { assert_nil logged.kv[key] }
      logged.close
    end
    assert_match(/\Alogger: /, assert_raises(TypeError) { client(logger: $stderr) }.message)
  end

  def test_the_thread_ends_with_a_client_that_is_forgotten
    # On a thread that ends, so that no stack refers to the clients.
    quiet_thread { 3.times { EtcdClient::Client.new(ENDPOINTS, logger: Logger.new(nil)) } }.join
    eventually { GC.start || log_threads.empty? }
  end

  # A program whose logger starts a thread for good, and hangs in its first `hanging` messages. Further ones wait meanwhile.
  def with_hanging_logger(hanging, ending)
    with_program(<<~RUBY) { |output, process| yield output.read, process.value }
      require "logger"
      began = Queue.new
      count = 0
      hang = lambda do |level, *|
        began.push(Thread.new { sleep }) && sleep if (count += 1) <= #{hanging}
        "\#{level}\\n"
      end
      client = EtcdClient::Client.new(#{dead_endpoint.dump}, logger: Logger.new($stdout, level: :debug, formatter: hang))
      GC.compact if GC.respond_to?(:compact)
      client.kv["a"] rescue nil
      began.pop
      client.kv["a"] rescue nil
      #{ending}
    RUBY
  end

  def test_the_end_of_a_program_interrupts_the_logger_and_delivers_the_rest
    with_hanging_logger(1, "") { |output, status| assert_equal [true, true], [output.include?("WARN"), status.success?], output }
  end

  def test_a_program_ends_after_close_has_given_up_a_logger
    ending = "EtcdClient.const_get(:Log).class_eval { remove_const(:FINISH_SECONDS) && const_set(:FINISH_SECONDS, 0) } && client.close"
    with_hanging_logger(1000, ending) { |output, status| assert_equal ["", true], [output, status.success?] }
  end
end
