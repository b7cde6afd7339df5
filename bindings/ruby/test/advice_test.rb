require "logger"
require "openssl"
require_relative "cluster"

# Errors and the log name what a Ruby program would write.
class AdviceTest < V3Test
  def assert_advice(words, &block)
    error = assert_raises(EtcdClient::Error, &block)
    assert_includes error.message, words
    [error, *error.endpoints].each { |each| refute_match C_NAME, each.message.gsub(key, "") }
    error
  end

  # A server of this test, which gives each connection to the block. Returns its port.
  def serve
    server = silent_server
    quiet_thread { loop { yield opened(server.accept) } }
    server.addr[1]
  end

  def unknown_certificate
    pair = OpenSSL::PKey::EC.generate("prime256v1")
    certificate = OpenSSL::X509::Certificate.new
    { version: 2, serial: 1, public_key: pair, not_before: Time.now - 60, not_after: Time.now + 3600,
      subject: OpenSSL::X509::Name.parse("/CN=server"), issuer: OpenSSL::X509::Name.parse("/CN=unknown") }.each do |field, value|
      certificate.public_send("#{field}=", value)
    end
    OpenSSL::SSL::SSLContext.new.tap { |context| context.add_certificate(certificate.sign(pair, "SHA256"), pair) }
  end

  def serve_unknown_certificate
    context = unknown_certificate
    serve do |connection|
      OpenSSL::SSL::SSLSocket.new(connection, context).accept
    rescue OpenSSL::SSL::SSLError, SystemCallError
      connection.close
    end
  end

  def test_a_watcher_does_not_wait_through_an_unknown_authority
    watcher = client("https://127.0.0.1:#{serve_unknown_certificate}").kv.watch("a")
    refute_predicate assert_advice("ca_file:") { patiently { watcher.each { flunk } } }, :transient?
  end

  def test_an_unknown_authority_in_the_error_its_list_and_the_log
    port = serve_unknown_certificate
    log = StringIO.new
    secure = client("https://127.0.0.1:#{port}", logger: Logger.new(log, level: :warn), request_timeout: PATIENCE)
    error = assert_advice("ca_file:") { secure.kv["a"] }
    secure.close
    [error.endpoints.first.message, log.string].each { |text| assert_includes text, "ca_file:" }
    refute_match C_NAME, log.string
  end

  def test_locks_conditions_and_mirrors
    v3.lock("job")
    assert_includes assert_advice("client.lock") { v3.try_lock("job") }.message, "error.kv"
    kv.put("a", "1")
    assert_advice("error.kv") { kv.put("a", "2", prev_revision: 0) }
    assert_advice("call wait") { client_of(silent_server).kv.mirror("m/") { |mirror| mirror["m/a"] } }
  end

  def test_options
    assert_advice("from_key: true") { kv.delete("", prefix: true) }
    assert_advice("limit:") { kv.get("a", limit: -1) }
    assert_advice("ttl:") { kv.put("a", "1", ttl: 0) }
    assert_advice("lease:") { kv.put("a", "1", lease: 1, ttl: 1) }
    assert_advice("Transaction#if") { kv.transaction { |txn| txn.put("a", "1").if("a", :version, :>, 0) } }
  end

  def test_a_field_that_does_not_fit_lists_those_that_do
    assert_advice("[:key, :version, :create_revision, :mod_revision, :value]") { kv.get("a", sort: :lease) }
    assert_advice("[:version, :create_revision, :mod_revision, :value, :lease]") { kv.transaction { |txn| txn.if("a", :key, :==, 1) } }
  end

  def test_a_refused_value_of_the_keys_api_has_its_reason
    assert_advice("ttl: has to be more than 0") { v3.keys.set(key, "1", ttl: 0) }
    assert_advice("ttl: has to be more than 0") { v3.keys.create_in_order(key, "1", ttl: -1) }
    assert_advice("prev_value: must not be empty") { v3.keys.set(key, "1", prev_value: "") }
    assert_advice("prev_value: must not be empty") { v3.keys.delete(key, prev_value: "") }
    assert_advice("idle_timeout: must not be negative") { v3.keys.watch(key, idle_timeout: -1) }
  end
end
