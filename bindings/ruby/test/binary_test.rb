require_relative "cluster"

class BinaryTest < ClusterTest
  ANY_BYTES = ((0..255).to_a.pack("C*") + "é".b).freeze

  def test_a_value_comes_back_as_the_same_bytes_or_is_refused
    here = client
    here.set(key, "text")
    # A server that has the v2 API keeps text alone.
    begin
      here.set(key, ANY_BYTES)
    rescue EtcdClient::InvalidArgument
      assert_equal "text", here.get(key).node.value
      return
    end
    value = here.get(key).node.value
    assert_equal ANY_BYTES, value.b
    here.set(key, value, prev_value: value)
    assert_equal ANY_BYTES, here.get(key).node.value.b
  end
end
