require_relative "cluster"

class ConfigTest < ClusterTest
  def test_every_setting_is_taken
    client "http://127.0.0.1:1", "http://127.0.0.1:2",
           username: "root", password: "secret", request_timeout: 1.5, connect_timeout: 0.5, quorum_reads: true,
           server_name: "etcd.example.com", v3_root: "/team", namespace: "a\0", header_timeout: 1, keys_prefix: "/keys",
           proxy: "http://127.0.0.1:3", system_roots: true, insecure_skip_verify: false, refuse_isolated: true, resend_sets: false,
           max_response_bytes: 1 << 20, max_redirects: 0, protocol: 3, selection_mode: :leader, max_mirror_age: 60
  end

  def test_a_setting_that_is_wrong_is_named
    {
      "/not/there.pem" => { ca_file: "/not/there.pem" },
      "/no/cert.pem" => { cert_file: "/no/cert.pem", key_file: "/no/key.pem" },
      "connect_timeout" => { connect_timeout: -1 },
      "max_redirects" => { max_redirects: 2**32 },
      "protocol" => { protocol: 4 },
      "pem" => { ca_pem: "nonsense" },
      "cert" => { cert_pem: "nonsense" },
      "v3 root: root: '/../above' climbs out" => { v3_root: "/../above" },
      "server name: name: 'not a name'" => { server_name: "not a name" }
    }.each do |name, settings|
      error = assert_raises(EtcdClient::Error) { client(**settings) }
      assert_includes error.message, name
    end
  end

  def test_a_missing_or_cut_value_is_refused
    [
      ["ca_file: is empty", ["https://127.0.0.1:1"], { ca_file: "" }],
      ["password: has no user name", [], { password: "secret" }],
      ["password: has no user name", [], { username: "", password: "secret" }],
      ["has a comment", ["http://a:1 # rack 1", "http://b:1"], {}]
    ].each do |words, endpoints, settings|
      assert_includes assert_raises(EtcdClient::InvalidArgument) { client(*endpoints, **settings) }.message, words
    end
  end

  def test_a_password_in_a_url_that_is_refused_does_not_show
    ["http://bob:correct-horse", "ftp://bob:correct-horse@127.0.0.1:1"].each do |url|
      error = assert_raises(EtcdClient::InvalidArgument) { client("http://127.0.0.1:1", url) }
      refute_includes error.message, "horse"
    end
  end
end
