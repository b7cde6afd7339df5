require_relative "cluster"

class ErrorsTest < ClusterTest
  def test_a_missing_key_has_a_class_of_its_own
    error = assert_raises(EtcdClient::KeyNotFound) { client.get(key) }
    assert_kind_of EtcdClient::ApiError, error
    assert_kind_of EtcdClient::Error, error
    assert_equal [100, "Key not found", 404], [error.code, error.api_message, error.http_status]
    assert_equal "ETCD_ERR_API", error.status_name
    assert error.api_cause && error.endpoint && error.api_index.positive?
    assert_includes error.message, "Key not found"
  end

  def test_every_other_code_too
    directory = File.dirname(key)
    client.set(key, "one")
    assert_raises(EtcdClient::CompareFailed) { client.set(key, "two", prev_value: "other") }
    assert_raises(EtcdClient::NodeExists) { client.create(key, "two") }
    assert_raises(EtcdClient::NotDirectory) { client.get("#{key}/below") }
    assert_raises(EtcdClient::NotFile) { client.delete(directory) }
    assert_raises(EtcdClient::DirectoryNotEmpty) { client.delete(directory, directory: true) }
  end

  def test_a_cluster_error_tells_every_endpoint
    error = assert_raises(EtcdClient::ClusterError) { client("http://127.0.0.1:1", "http://127.0.0.1:2").create("/a", "1") }
    assert_equal :not_applied, error.outcome
    assert_equal 2, error.endpoints.size
    error.endpoints.each do |endpoint|
      assert_kind_of EtcdClient::ConnectError, endpoint
      assert endpoint.endpoint && !endpoint.message.empty?
    end
  end

  def test_an_invalid_argument_has_a_class_of_its_own
    assert_raises(EtcdClient::InvalidArgument) { client.get("/a\0b") }
    assert_raises(EtcdClient::InvalidArgument) { client.get("/../members") }
  end
end
