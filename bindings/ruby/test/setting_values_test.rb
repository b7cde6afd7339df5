require_relative "cluster"

# What each setting makes of an empty text, the words for true and false, a number and its default.
class SettingValuesTest < Minitest::Test
  LINES = File.readlines(File.expand_path("../../settings.tsv", __dir__), chomp: true).grep_v(/\A#/).map { |line| line.split("\t") }
  ROWS = LINES.map { |row| [row[0], row[1], row.drop(5).to_h { |one| one.split("|") }] }
  URL = "http://127.0.0.1:1".freeze
  QUOTES = "!put it in quotes".freeze

  def described(settings) = EtcdClient::Client.open(**settings, &:describe_settings).lines(chomp: true)

  def assert_refusal(part, settings)
    error = assert_raises(EtcdClient::Error, TypeError, ArgumentError, settings.inspect) { described(settings) }
    assert_includes error.message, part
  end

  def check(name, value, expected)
    others = { "endpoints" => URL, "username" => ("app" if name == "password") }.compact
    return assert_refusal(expected[1..], others.merge(name => value)) if expected.start_with?("!")

    lines = described(others.merge(name => value))
    expected == "-" ? assert_equal(described(others), lines) : assert_includes(lines, expected)
    again = lines.to_h { |line| line.split(" = ", 2) }
    lines.join.include?("***") ? assert_refusal("in place of a secret", again) : assert_equal(lines, described(again))
  end

  # A flag is read as the flags of calls are: an empty text is false unless that makes reads stale, and any other value is refused.
  def check_flag(name, cases)
    empty = name == "quorum_reads" ? "-" : cases["false"]
    cases.merge("" => empty, "7" => "!has to be true or false").each { |text, expected| check(name, text, expected) }
  end

  def test_text_is_read_as_by_the_library
    ROWS.each do |name, kind, cases|
      next check_flag(name, cases) if kind == "Flag"

      lacks_certificate = %w[key_file key_pem].include?(name)
      cases.each { |text, expected| check(name, text, lacks_certificate && expected != "-" ? "!#{name.sub('key', 'cert')}" : expected) }
    end
  end

  def test_a_boolean_or_a_number_for_text
    ROWS.each do |name, kind, cases|
      next if %w[Flag Choice List Duration Integer].include?(kind)

      is_optional = ["-", "proxy = none"].include?(cases["false"])
      check(name, false, is_optional ? cases["false"] : QUOTES)
      next if %w[key_file key_pem].include?(name)

      check(name, true, is_optional ? "!; give " : QUOTES)
      check(name, 7, %w[Secret Path Pem].include?(kind) ? QUOTES : cases["7"])
    end
    assert_raises(TypeError) { described(username: "app", password: 20_240_917) }
  end

  def test_encoded_values_are_read_back
    check("namespace", " a\n\xff".b, "namespace.encoded = %20a%0A%FF")
    check("username", '"bob"', "username.encoded = %22bob%22")
    assert_empty ["username.encoded = %20bob", "password = ***"] - described("password" => "p", "username.encoded" => "%20bob")
    check("proxy.login", "***", "!write that into the URL")
    check("namespace.other", "a", "!unknown keyword")
    check("cacert", "a", "!the nearest is 'ca_file'")
  end
end
