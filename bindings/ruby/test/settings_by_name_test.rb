require "open3"
require "tmpdir"
require "yaml"
require_relative "cluster"

class SettingsByNameTest < V3Test
  ROWS = File.readlines(File.expand_path("../../settings.tsv", __dir__), chomp: true).grep_v(/\A#/).map { |line| line.split("\t") }
  BAD = { "NUL" => "a\0b", "LONG" => "x" * 70_000 }.freeze
  REQUEST = %w[openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test].freeze

  def described(settings) = EtcdClient::Client.open(**settings, &:describe_settings).lines(chomp: true)

  def certificate(folder)
    files = { "ca" => "#{folder}/cert.pem", "cert" => "#{folder}/cert.pem", "key" => "#{folder}/key.pem" }
    output, status = Open3.capture2e(*REQUEST, "-out", files["cert"], "-keyout", files["key"])
    assert status.success?, output
    files.flat_map { |name, path| [["#{name}_file", path], ["#{name}_pem", File.read(path)]] }.to_h
  end

  def assert_bad(name, kind, settings)
    error = assert_raises(%w[Duration Integer].include?(kind) ? TypeError : EtcdClient::InvalidArgument, name) { described(settings) }
    assert_includes error.message, name.delete_suffix("_pem").delete_suffix("s")
  end

  def test_every_row_takes_a_good_value_and_refuses_a_bad_one
    assert_equal EtcdClient.setting_names, ROWS.map(&:first)
    Dir.mktmpdir do |folder|
      made = certificate(folder)
      ROWS.each do |name, kind, good, bad, line|
        others = made.slice(*(kind == "Pem" ? %w[cert_pem key_pem] : %w[cert_file key_file])).merge("username" => "app")
        lines = described(others.merge(name => made.fetch(name, good)))
        assert_includes lines, line unless line == "-"
        assert_bad(name, kind, others.merge(name => BAD.fetch(bad, bad)))
      end
    end
  end

  def test_yaml_gives_the_settings
    lines = described(YAML.safe_load("{endpoints: ['a:1', 'b:2'], selection: nearest, request-timeout: 1.5, token: hush, username: bob}"))
    assert_empty ["endpoints = http://a:1,http://b:2", "selection = nearest", "request_timeout = 1500ms", "token = ***"] - lines
    assert_match "the nearest is 'request_timeout'", assert_raises(ArgumentError) { described(request_timout: 3) }.message
    assert_raises(ArgumentError) { client("a:1", endpoints: "b:2") }
  end

  def request_over_v2(**settings)
    server = silent_server
    over_v2 = client("http://127.0.0.1:#{server.addr[1]}", protocol: "v2", **settings)
    yield over_v2 if block_given?
    future = over_v2.get_async("/a")
    patiently { accept_from(server).gets("\r\n\r\n") }.tap { future.cancel }
  end

  def test_requests_have_the_headers_and_the_exact_user
    request = request_over_v2(username: ' "bob"', password: "p ", headers: { "X-Tenant" => "a, b: c" })
    assert_includes request.downcase, "x-tenant: a, b: c\r\n"
    assert_includes request, "Basic #{[' "bob":p '].pack('m0')}"
  end

  def test_set_token_replaces_the_login
    assert_raises(EtcdClient::InvalidArgument) { v3.set_token("Bearer a.b.c") }
    refute_includes request_over_v2(username: "bob") { |running| running.set_token("a.b.c") }, "Basic"
  end

  def test_set_header_replaces_and_removes_a_header
    request = request_over_v2(headers: { "authorization" => "Bearer old", "host" => "etcd.test", "x-tenant" => "a" }) do |running|
      running.set_header("Authorization", "Bearer new")
      running.set_header("x-tenant", "")
    end
    assert_equal ["authorization: bearer new", "host: etcd.test"], request.downcase.lines(chomp: true).grep(/\A(auth|host|x-)/).sort
    assert_raises(EtcdClient::InvalidArgument) { client(username: "bob").set_header("authorization", "a") }
  end

  def test_words_for_false_are_false_in_settings_and_calls
    kv.put("u/10", "kept")
    assert_silent do
      ["false", "0", "No", " OFF\r", '"false",', "\uFEFF'f' # why", "", 0, :no].each do |word|
        assert_includes described(resend_sets: word), "resend_sets = false"
        %i[prefix from_key].each { |flag| kv.delete("u/1", flag => word) }
        assert kv.transaction { |txn| txn.if("u/1", :version, :==, 0, prefix: word) }.succeeded?
      end
      assert_equal 1, kv.get("u/1", prefix: "Yes\r").count
    end
  end
end
