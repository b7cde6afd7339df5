require_relative "cluster"

# The bytes of a String arrive, whatever encoding Ruby has marked it with.
class EncodingsTest < V3Test
  # As File.read and ENV give a text where no locale is set.
  def without_locale(text) = text.dup.force_encoding(Encoding::US_ASCII)

  def test_text_that_was_read_without_a_locale_arrives
    city = without_locale("Zürich")
    kv.put(city, city)
    kv.put_many({ without_locale("Genève") => city })
    v3.register("service", city).wait
    assert_equal({ "Zürich" => "Zürich", "Genève" => "Zürich", "service" => "Zürich" }, kv.get("", prefix: true).to_h)
    assert_equal "Zürich", v3.keys.set(without_locale("#{key}/Zürich"), city).node.value
  end

  def test_a_setting_that_was_read_without_a_locale_arrives
    request = request_over_v2(username: "bob", password: without_locale("Zürich"))
    assert_includes request, "Basic #{['bob:Zürich'].pack('m0')}"
  end

  def test_latin1_is_not_converted
    kv.put("a", "é".encode(Encoding::ISO_8859_1))
    assert_equal "\xE9".b, kv["a"].b
  end

  def test_utf16_is_refused_unless_it_is_given_as_bytes
    wide = "a".encode(Encoding::UTF_16LE)
    assert_match(/\Akey: is in UTF-16LE/, assert_raises(EtcdClient::InvalidArgument) { kv.put(wide, "1") }.message)
    assert_raises(EtcdClient::InvalidArgument) { kv.put("a", wide) }
    assert_raises(EtcdClient::InvalidArgument) { client(namespace: wide) }
    assert_empty kv.get("", prefix: true)
    kv.put("a", wide.b)
    assert_equal "a\0", kv["a"]
  end
end
