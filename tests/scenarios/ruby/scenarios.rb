# The scenarios of tests/scenarios/README.md in Ruby. Run by scripts/check-scenarios, which compares the output with expected.txt.
# By the ffi gem; scenarios_fiddle.rb has required the package in its other form before.
require_relative "../../../bindings/ruby/lib/etcd_client"
require "io/wait"
require "socket"

$stdout.set_encoding(Encoding::UTF_8)
ENDPOINTS = ENV.fetch("ETCD_ENDPOINTS", "")
abort "usage: ETCD_ENDPOINTS=URL[,URL...] #{$PROGRAM_NAME} PREFIX" if ARGV.size != 1 || ENDPOINTS.empty?
PREFIX = ARGV.first
CLIENT = EtcdClient::Client.new(ENDPOINTS)

# How scenarios are printed.
module Printed
  def scenario(name)
    puts "== #{name}"
  end

  def statement(words, holds)
    puts "#{words}: #{holds ? 'yes' : 'no'}"
  end

  def text(node, is_gone: false)
    key = node.key.delete_prefix(PREFIX)
    return "#{key}/" if node.directory?

    is_gone ? key : "#{key} = \"#{node.value.gsub(/[\0"\\]/) { |character| character == "\0" ? '\\0' : "\\#{character}" }}\""
  end

  def print_response(response)
    line = "#{response.action} #{text(response.node, is_gone: %w[delete compareAndDelete].include?(response.action))}"
    line += ", before #{text(response.prev_node)}" if response.prev_node
    puts line
  end

  def print_error(error)
    line = error.status_name
    line += " #{error.code} \"#{error.api_message}\" \"#{error.api_cause.delete_prefix(PREFIX)}\"" unless error.code.zero?
    puts "#{line}, #{error.outcome.to_s.tr('_', ' ')}"
  end

  def print_hint(error)
    puts "hint: #{error.message.partition('; ').last}"
  end

  # Prints the response or the error of a call, and gives it.
  def result
    yield.tap { |response| print_response(response) }
  rescue EtcdClient::Error => e
    print_error(e)
    e
  end
end
include Printed

# Takes connections and stays silent, because an etcd in good health answers at once.
class SilentServer
  def self.open
    server = TCPServer.new("127.0.0.1", 0)
    client = EtcdClient::Client.new("http://127.0.0.1:#{server.addr[1]}")
    yield client, server
    client.close
  ensure
    server.close
  end
end

# Waits for a connection; from then on a call is blocked on this server.
def wait_for_connection(server)
  server.wait_readable(30) or abort "nobody connected within 30 s"
end

def three_numbers?(version)
  version.match?(/\A\d+\.\d+\.\d+/)
end

def version
  scenario "version"
  statement "the version has three numbers", three_numbers?(EtcdClient.library_version)
  major, minor, patch = EtcdClient.library_version.scan(/\d+/).map(&:to_i)
  statement "the number is that of the text", EtcdClient.library_version_number == (major << 16 | minor << 8 | patch)
  puts EtcdClient::Native.etcd_status_name(200), EtcdClient::Native.etcd_status_name(12_345)
end

def set_and_get
  scenario "set"
  result { CLIENT.set("#{PREFIX}/set", "one") }
  second = result { CLIENT.set("#{PREFIX}/set", "two") }
  statement "the index is greater than 0", second.index.positive?
  statement "the node was modified at the index", second.node.modified_index == second.index
  scenario "get"
  result { CLIENT.get("#{PREFIX}/set") }
end

def create_update_delete
  scenario "create"
  result { CLIENT.create("#{PREFIX}/create", "first") }
  print_hint(result { CLIENT.create("#{PREFIX}/create", "second") })
  scenario "update"
  result { CLIENT.update("#{PREFIX}/create", "changed") }
  result { CLIENT.update("#{PREFIX}/nothing", "changed") }
  scenario "delete"
  2.times { result { CLIENT.delete("#{PREFIX}/create") } }
end

def values
  scenario "values"
  ["a\0b", "Zürich, 東京, 🙂", 'say "\o/"', ""].each do |value|
    CLIENT.set("#{PREFIX}/value", value)
    result { CLIENT.get("#{PREFIX}/value") }
  end
  result { CLIENT.set("#{PREFIX}/value", "\xC3\x28".b) }
  statement "the value is still the empty one", CLIENT.get("#{PREFIX}/value").node.value.empty?
end

def missing_key
  scenario "missing key"
  error = result { CLIENT.get("#{PREFIX}/nothing/below") }
  statement "it is a missing key", error.is_a?(EtcdClient::KeyNotFound)
  statement "the HTTP status is 404", error.http_status == 404
  statement "the index is greater than 0", error.api_index.positive?
  statement "the endpoint is named", !error.endpoint.nil?
  statement "the message has one line", error.message.lines.size == 1
end

def compare
  key = "#{PREFIX}/cas"
  scenario "compare and swap"
  CLIENT.set(key, "one")
  swapped = result { CLIENT.set(key, "two", prev_value: "one") }
  print_hint(result { CLIENT.set(key, "three", prev_value: "one") })
  result { CLIENT.set(key, "four", prev_index: swapped.node.modified_index) }
  begin
    CLIENT.set(key, "five", prev_index: 1)
  rescue EtcdClient::CompareFailed => e
    puts "code #{e.code}"
  end
  scenario "compare and delete"
  result { CLIENT.delete(key, prev_value: "one") }
  result { CLIENT.delete(key, prev_value: "four") }
end

def create_in_order
  scenario "create in order"
  made = %w[a b c].map { |value| CLIENT.create_in_order("#{PREFIX}/queue", value) }
  queue = CLIENT.get("#{PREFIX}/queue", recursive: true, sort: true).node
  puts "in order: #{queue.nodes.map(&:value).join(' ')}"
  statement "each key is greater than the one before", made.map { |response| response.node.key }.each_cons(2).all? { |a, b| a < b }
  statement "the action is create", made.all? { |response| response.action == "create" }
end

def print_children(directory)
  directory.nodes.each do |node|
    puts text(node)
    print_children(node)
  end
end

def directories
  directory = "#{PREFIX}/dir"
  scenario "directories"
  result { CLIENT.set(directory, directory: true) }
  CLIENT.set("#{directory}/b", "2")
  CLIENT.set("#{directory}/a/x", "1")
  puts "flat:"
  print_children(CLIENT.get(directory, sort: true).node)
  puts "recursive:"
  print_children(CLIENT.get(directory, sort: true, recursive: true).node)
  result { CLIENT.get("#{directory}/b/x") }
  result { CLIENT.set(directory, "value") }
  result { CLIENT.delete(directory) }
  result { CLIENT.delete(directory, directory: true) }
  result { CLIENT.delete(directory, recursive: true) }
  result { CLIENT.get(directory) }
end

def ttl
  key = "#{PREFIX}/ttl"
  scenario "ttl"
  CLIENT.set(key, "short", ttl: 60)
  node = CLIENT.get(key).node
  statement "a TTL of 60 s", node.ttl.between?(1, 60) && node.expiration
  CLIENT.set(key, ttl: 600, refresh: true, prev_exist: true)
  node = CLIENT.get(key).node
  statement "refreshed to 600 s", node.ttl.between?(61, 600) && node.expiration
  statement "the value stayed", node.value == "short"
  CLIENT.set(key, "long")
  node = CLIENT.get(key).node
  statement "no TTL any more", node.ttl.zero? && node.expiration.nil?
end

def watch
  directory = "#{PREFIX}/watch"
  scenario "watch"
  begin_index = CLIENT.set("#{directory}/begin", "").index
  CLIENT.set("#{directory}/a", "1")
  CLIENT.update("#{directory}/a", "2")
  CLIENT.set("#{directory}/a", "3", prev_value: "2")
  CLIENT.create("#{directory}/b", "")
  CLIENT.delete("#{directory}/a")
  CLIENT.delete("#{directory}/b")
  watcher = CLIENT.watch(directory, after_index: begin_index, recursive: true)
  indexes = watcher.first(6).map { |event| print_response(event) || event.node.modified_index }
  statement "each index is greater than the one before", indexes.each_cons(2).all? { |a, b| a < b }
  watcher.stop
  indexes.last
end

def watch_with_a_deadline(watcher)
  scenario "watch with a deadline"
  result { watcher.next(timeout: 0.05) }
  CLIENT.set("#{PREFIX}/later", "now")
  result { watcher.next }
end

def watch_stopped(watcher)
  scenario "watch stopped"
  reader = Thread.new { result { watcher.next } }
  watcher.stop
  reader.join
  result { watcher.next }
end

def deadline
  scenario "deadline"
  SilentServer.open do |waiting|
    result { waiting.get("/a", timeout: 0.1) }
    error = result { waiting.set("/a", "1", timeout: 0.1) }
    statement "it is a deadline error", error.is_a?(EtcdClient::DeadlineExceeded)
    statement "it is no cancellation", !error.is_a?(EtcdClient::Canceled)
    statement "one endpoint is listed", error.endpoints.size == 1
  end
end

def cancel
  scenario "cancel"
  context = EtcdClient::Context.new
  SilentServer.open do |waiting, server|
    canceller = Thread.new { wait_for_connection(server) && context.cancel }
    error = result { waiting.get("/a", context: context) }
    canceller.join
    statement "it is a cancellation", error.is_a?(EtcdClient::Canceled)
    result { waiting.set("/a", "1", context: context) }
  end
end

def no_endpoint_reachable
  scenario "no endpoint reachable"
  error = result { EtcdClient::Client.new("http://127.0.0.1:1", "http://127.0.0.1:2").set("/a", "1") }
  puts "endpoints: #{error.endpoints.size}"
  error.endpoints.each { |endpoint| print_error(endpoint) }
  statement "each endpoint is named", error.endpoints.all?(&:endpoint)
end

def members
  scenario "members"
  members = CLIENT.members
  statement "there is a member", members.any?
  statement "each has an id and a peer URL", members.all? { |member| !member.id.empty? && member.peer_urls.any? }
  statement "the leader is one of them", members.map(&:id).include?(CLIENT.leader.id)
end

def server
  scenario "server"
  statement "the server's version has three numbers", three_numbers?(CLIENT.server_version.server)
  statement "the server is healthy", CLIENT.healthy?(CLIENT.endpoints.first)
end

def invalid_argument
  scenario "invalid argument"
  error = result { CLIENT.get("/../members") }
  puts "about: #{error.message.partition(':').first}"
  result { EtcdClient::Client.new("ftp://localhost:2379") }
  result { CLIENT.set("/a", "1", ttl: -1) }
end

def future
  scenario "future"
  first = CLIENT.set_async("#{PREFIX}/future/1", "one")
  second = CLIENT.set_async("#{PREFIX}/future/2", "two")
  result { first.value }
  result { second.value }
  SilentServer.open do |waiting, server|
    never = waiting.get_async("/a")
    wait_for_connection(server)
    never.cancel
    result { never.value }
  end
end

def closed
  scenario "closed"
  CLIENT.close
  result { CLIENT.get("#{PREFIX}/set") }
end

version
set_and_get
create_update_delete
values
missing_key
compare
create_in_order
directories
ttl
watcher = CLIENT.watch("#{PREFIX}/later", after_index: watch)
watch_with_a_deadline(watcher)
watch_stopped(watcher)
deadline
cancel
no_endpoint_reachable
members
server
invalid_argument
future
CLIENT.delete(PREFIX, recursive: true)
closed
