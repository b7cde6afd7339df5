require_relative "cluster"

class ReadmeTest < V3Test
  # A line that the program of each section prints.
  LINES = {
    "Keys and values" => "changed", "A lock around a job" => "run 1", "A leader election with a job" => "leading",
    "A configuration that reloads itself" => "level: debug", "Watching" => "delete demo/jobs/1", "The keys API" => "bar",
    "Read, change, write" => "moved 30", "Tracing" => "kv_put: ETCD_OK after 1 attempt",
    "Servers that fork" => "worker 1 has level info", "Ruby" => "1 runs, 2 assertions, 0 failures, 0 errors, 0 skips"
  }.freeze

  README, SETTINGS, TESTING = %w[bindings/ruby/README.md docs/guide/settings.md docs/guide/testing.md].map do |path|
    File.read(File.expand_path("../../../#{path}", __dir__), encoding: Encoding::UTF_8)
  end

  def test_the_table_has_all_settings
    keywords = EtcdClient::Client.instance_method(:initialize).parameters
    settings = keywords.filter_map { |kind, name| name if kind == :key } + EtcdClient::Config::SETTERS.keys
    listed = SETTINGS.scan(/Ruby(?:, \w+)*: (`[^<|]*)/).join.scan(/\w+/) - ["endpoints"]
    assert_equal settings.map(&:to_s).sort, listed.sort
  end

  (README + TESTING).split(/^## /).each do |section|
    title = section.lines.first.chomp
    program = section[/^```ruby\n(.*?)^```/m, 1] or next

    define_method("test_#{title.downcase.delete(',').tr(' ', '_')}") do
      settings = "#{ENDPOINTS.dump}, namespace: #{key.dump}, request_timeout: #{PATIENCE}"
      with_program(program.sub('"http://127.0.0.1:2379"', settings)) do |output, process|
        lines = []
        output.each_line(chomp: true) { |line| break if (lines << line).last == LINES.fetch(title) }
        assert_includes lines, LINES.fetch(title)
        Process.kill("TERM", process.pid) if program.include?("trap(")
        rest = output.read
        assert process.value.success?, rest
      end
    end
  end
end
