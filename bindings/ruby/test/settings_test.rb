require "pathname"
require "tmpdir"
require "yaml"
require_relative "cluster"

# How Ruby's values reach the library's settings. The library's own tests have the rules for their text.
class SettingsTest < V3Test
  ROWS = File.readlines(File.expand_path("../../settings.tsv", __dir__), chomp: true).grep_v(/\A#/).map { |line| line.split("\t") }
  BAD = { "NUL" => "a\0b", "LONG" => "x" * 70_000 }.freeze
  REQUEST = %w[openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test].freeze

  def test_every_row_takes_a_good_value_and_refuses_a_bad_one
    assert_equal EtcdClient.setting_names, ROWS.map(&:first)
    with_certificate do |made|
      ROWS.each do |name, kind, good, bad, line|
        others = made.slice(*(kind == "Pem" ? %w[cert_pem key_pem] : %w[cert_file key_file])).merge("username" => "app")
        lines = described(others.merge(name => made.fetch(name, good)))
        assert_includes lines, line unless line == "-"
        stem = name.delete_suffix("_pem").delete_suffix("s")
        assert_refused(EtcdClient::InvalidArgument, stem, others.merge(name => BAD.fetch(bad, bad)))
      end
    end
  end

  def test_the_types_of_ruby_become_text
    assert_includes described(resend_sets: true), "resend_sets = true"
    assert_includes described(batch_reads: false), "batch_reads = false"
    assert_includes described(request_timeout: 1.5), "request_timeout = 1500ms"
    assert_includes described(max_redirects: 0), "max_redirects = 0"
    assert_includes described(protocol: 3), "protocol = v3"
    assert_includes described(selection_mode: :leader), "selection = leader"
    assert_includes described(namespace: 7), "namespace = 7"
    assert_includes described(proxy: false), "proxy = none"
    assert_refused(EtcdClient::Error, "/not/there.pem", ca_file: Pathname("/not/there.pem"))
  end

  def test_a_string_reaches_the_library_as_it_is
    assert_includes described(namespace: " a\n\xff".b), "namespace.encoded = %20a%0A%FF"
    assert_includes described("username.encoded" => "%20bob"), "username.encoded = %20bob"
    assert_includes request_over_v2(username: ' "bob"', password: "p "), "Basic #{[' "bob":p '].pack('m0')}"
    assert_refused(EtcdClient::InvalidArgument, "request_timeout", request_timeout: "3")
  end

  def test_nil_and_an_empty_string_keep_the_default
    [nil, ""].each { |nothing| assert_equal described({}), described(batch_reads: nothing, request_timeout: nothing) }
  end

  def test_a_value_whose_text_is_uncertain_is_refused_with_advice
    assert_refused(TypeError, "password: has to be a String, not Integer; put it in quotes", username: "app", password: 83)
    assert_refused(TypeError, "username: has to be a String, not FalseClass; put it in quotes", username: false)
    assert_refused(TypeError, "server_name: has to be a String, not Float", server_name: 0.5)
    assert_refused(TypeError, "ca_file: has to be a String, not Integer", ca_file: 5)
    assert_refused(TypeError, "ca_file: has to be a String, not FalseClass; leave it out", ca_file: false)
    assert_refused(TypeError, "proxy: has to be a String, not TrueClass; give a URL", proxy: true)
    assert_refused(TypeError, "namespace: has to be a String, not Array", namespace: ["a"])
    assert_refused(TypeError, "request_timeout: has to be a number of seconds", request_timeout: true)
    assert_refused(EtcdClient::InvalidArgument, "request_timeout: has to be a finite number", request_timeout: Float::NAN)
  end

  def test_yaml_gives_the_settings
    lines = described(YAML.safe_load("{endpoints: ['a:1', 'b:2'], Selection: nearest, request-timeout: 1.5}"))
    assert_empty ["endpoints = http://a:1,http://b:2", "selection = nearest", "request_timeout = 1500ms"] - lines
  end

  def test_an_unknown_keyword_is_an_argument_error
    assert_refused(ArgumentError, "there is no setting 'request_timout'; the nearest is 'request_timeout'", request_timout: 3)
    assert_refused(ArgumentError, "there is no setting", " request_timeout" => 3)
  end

  def test_no_endpoints_are_not_the_local_ones
    [[], [[]], [[], []]].each { |nothing| assert_raises(EtcdClient::InvalidArgument) { client(nothing) } }
    [nil, 5, [nil], :local].each { |other| assert_raises(TypeError) { client(other) } }
    assert_raises(ArgumentError) { client("a:1", endpoints: "b:2") }
    assert_equal ["http://127.0.0.1:2379"], EtcdClient::Client.open(&:endpoints)
  end

  def test_a_hash_gives_headers
    request = request_over_v2(headers: { "X-Tenant" => "a, b: c", shard: 7 }).downcase
    assert_includes request, "x-tenant: a, b: c\r\n"
    assert_includes request, "shard: 7\r\n"
    assert_refused(TypeError, "headers.shard", headers: { shard: nil })
  end

  def test_from_env_fills_in_what_the_arguments_leave_out
    with_variables("ETCDCTL_ENDPOINTS" => "a:1", "ETCDCTL_DIAL_TIMEOUT" => "7s", "ETCDCTL_COMMAND_TIMEOUT" => "soon") do
      lines = EtcdClient::Client.from_env(request_timeout: 1, connect_timeout: nil, &:describe_settings).lines(chomp: true)
      assert_empty ["endpoints = http://a:1", "connect_timeout = 7s", "request_timeout = 1s"] - lines
      assert_equal ["http://b:2"], EtcdClient::Client.from_env("b:2", request_timeout: 1, &:endpoints)
      assert_includes assert_raises(EtcdClient::InvalidArgument) { EtcdClient::Client.from_env }.message, "ETCDCTL_COMMAND_TIMEOUT"
    end
  end

  def test_a_running_client_takes_a_token_and_a_header
    refute_includes request_over_v2(username: "bob") { |running| running.set_token("a.b.c") }, "Basic"
    assert_includes request_over_v2 { |running| running.set_header(:shard, "7") }.downcase, "shard: 7\r\n"
  end

  private

  def described(settings) = EtcdClient::Client.open(**settings, &:describe_settings).lines(chomp: true)

  def assert_refused(kind, words, settings)
    assert_includes assert_raises(kind, words) { described(settings) }.message, words
  end

  # Yields a good value for each setting that takes a file or a PEM text.
  def with_certificate
    Dir.mktmpdir do |folder|
      files = { "ca" => "#{folder}/cert.pem", "cert" => "#{folder}/cert.pem", "key" => "#{folder}/key.pem" }
      output, status = Open3.capture2e(*REQUEST, "-out", files["cert"], "-keyout", files["key"])
      assert status.success?, output
      yield files.flat_map { |name, path| [["#{name}_file", path], ["#{name}_pem", File.read(path)]] }.to_h
    end
  end

  def with_variables(variables)
    saved = ENV.to_h
    ENV.delete_if { |name, _| name.start_with?("ETCDCTL_") || name == "ETCD_ENDPOINTS" }.update(variables)
    yield
  ensure
    ENV.replace(saved)
  end
end
