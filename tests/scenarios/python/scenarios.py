"""The scenarios of tests/scenarios/README.md in Python.

Run by scripts/check-scenarios, which compares the output with expected.txt.
"""
import os
import re
import select
import socket
import sys
import threading

import libetcd_client
from libetcd_client import Client, Context, Error

prefix = ""
client: Client


def scenario(name):
    print("==", name)


def statement(words, holds):
    print(f"{words}: {'yes' if holds else 'no'}")


def text(node, is_gone=False):
    key = node.key.removeprefix(prefix)
    if node.is_dir:
        return key + "/"
    if is_gone:
        return key
    return key + ' = "' + node.value.replace("\\", "\\\\").replace('"', '\\"').replace("\0", "\\0") + '"'


def print_response(response):
    line = response.action + " " + text(response.node, response.action in ("delete", "compareAndDelete"))
    print(line if response.prev_node is None else line + ", before " + text(response.prev_node))


def print_error(error):
    line = error.status_name
    if error.code != 0:
        line += f' {error.code} "{error.api_message}" "{error.api_cause.removeprefix(prefix)}"'
    print(f"{line}, {error.outcome.name.lower().replace('_', ' ')}")


def print_hint(error):
    print("hint:", str(error).partition("; ")[2])


def result(call, *arguments, **options):
    """Prints the response or the error of a call, and gives it."""
    try:
        response = call(*arguments, **options)
    except Error as error:
        print_error(error)
        return error
    print_response(response)
    return response


class SilentServer:
    """Takes connections and stays silent, because an etcd in good health answers at once."""

    def __enter__(self):
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = "http://127.0.0.1:%d" % self._listener.getsockname()[1]
        return self

    def wait_for_connection(self):
        if not select.select([self._listener], [], [], 30)[0]:
            sys.exit("nobody connected within 30 s")

    def __exit__(self, *_):
        self._listener.close()


def has_three_numbers(version):
    return re.match(r"\d+\.\d+\.\d+", version) is not None


def version():
    scenario("version")
    statement("the version has three numbers", has_three_numbers(libetcd_client.library_version()))
    major, minor, patch = map(int, re.findall(r"\d+", libetcd_client.library_version())[:3])
    number = libetcd_client.library_version_number()
    statement("the number is that of the text", number == major << 16 | minor << 8 | patch)
    print(libetcd_client.status_name(200))
    print(libetcd_client.status_name(12345))


def set_and_get():
    scenario("set")
    result(client.set, prefix + "/set", "one")
    second = result(client.set, prefix + "/set", "two")
    statement("the index is greater than 0", second.index > 0)
    statement("the node was modified at the index", second.node.modified_index == second.index)
    scenario("get")
    result(client.get, prefix + "/set")


def create_update_delete():
    scenario("create")
    result(client.create, prefix + "/create", "first")
    print_hint(result(client.create, prefix + "/create", "second"))
    scenario("update")
    result(client.update, prefix + "/create", "changed")
    result(client.update, prefix + "/nothing", "changed")
    scenario("delete")
    result(client.delete, prefix + "/create")
    result(client.delete, prefix + "/create")


def values():
    scenario("values")
    for value in "a\0b", "Zürich, 東京, 🙂", 'say "\\o/"', "":
        client.set(prefix + "/value", value)
        result(client.get, prefix + "/value")
    result(client.set, prefix + "/value", b"\xC3\x28")
    statement("the value is still the empty one", client.get(prefix + "/value").node.value == "")


def missing_key():
    scenario("missing key")
    error = result(client.get, prefix + "/nothing/below")
    statement("it is a missing key", isinstance(error, libetcd_client.KeyNotFound))
    statement("the HTTP status is 404", error.http_status == 404)
    statement("the index is greater than 0", error.api_index > 0)
    statement("the endpoint is named", error.endpoint is not None)
    statement("the message has one line", str(error) != "" and "\n" not in str(error))


def compare():
    key = prefix + "/cas"
    scenario("compare and swap")
    client.set(key, "one")
    swapped = result(client.set, key, "two", prev_value="one")
    print_hint(result(client.set, key, "three", prev_value="one"))
    result(client.set, key, "four", prev_index=swapped.node.modified_index)
    try:
        client.set(key, "five", prev_index=1)
    except Error as error:
        print("code", error.code)
    scenario("compare and delete")
    result(client.delete, key, prev_value="one")
    result(client.delete, key, prev_value="four")


def create_in_order():
    scenario("create in order")
    made = [client.create_in_order(prefix + "/queue", value) for value in "abc"]
    keys = [response.node.key for response in made]
    queue = client.get(prefix + "/queue", recursive=True, sort=True).node
    print("in order:", *(node.value for node in queue.nodes))
    statement("each key is greater than the one before", keys[0] < keys[1] < keys[2])
    statement("the action is create", all(response.action == "create" for response in made))


def print_children(directory):
    for node in directory.nodes:
        print(text(node))
        print_children(node)


def directories():
    directory = prefix + "/dir"
    scenario("directories")
    result(client.set, directory, directory=True)
    client.set(directory + "/b", "2")
    client.set(directory + "/a/x", "1")
    print("flat:")
    print_children(client.get(directory, sort=True).node)
    print("recursive:")
    print_children(client.get(directory, sort=True, recursive=True).node)
    result(client.get, directory + "/b/x")
    result(client.set, directory, "value")
    result(client.delete, directory)
    result(client.delete, directory, directory=True)
    result(client.delete, directory, recursive=True)
    result(client.get, directory)


def ttl():
    key = prefix + "/ttl"
    scenario("ttl")
    client.set(key, "short", ttl=60)
    node = client.get(key).node
    statement("a TTL of 60 s", 1 <= node.ttl <= 60 and node.expiration is not None)
    client.set(key, ttl=600, refresh=True, prev_exist=True)
    node = client.get(key).node
    statement("refreshed to 600 s", 61 <= node.ttl <= 600 and node.expiration is not None)
    statement("the value stayed", node.value == "short")
    client.set(key, "long")
    node = client.get(key).node
    statement("no TTL any more", node.ttl == 0 and node.expiration is None)


def watch():
    directory = prefix + "/watch"
    scenario("watch")
    begin = client.set(directory + "/begin", "")
    client.set(directory + "/a", "1")
    client.update(directory + "/a", "2")
    client.set(directory + "/a", "3", prev_value="2")
    client.create(directory + "/b", "")
    client.delete(directory + "/a")
    client.delete(directory + "/b")
    with client.watch(directory, after_index=begin.index, recursive=True) as watcher:
        indexes = [result(watcher.next).node.modified_index for _ in range(6)]
    statement("each index is greater than the one before", indexes == sorted(set(indexes)))
    return indexes[-1]


def watch_with_a_deadline(watcher):
    scenario("watch with a deadline")
    result(watcher.next, timeout=0.05)
    client.set(prefix + "/later", "now")
    result(watcher.next)


def watch_stopped(watcher):
    scenario("watch stopped")
    reader = threading.Thread(target=result, args=(watcher.next,))
    reader.start()
    watcher.stop()
    reader.join()
    result(watcher.next)


def deadline():
    scenario("deadline")
    with SilentServer() as server, Client(server.url) as waiting:
        result(waiting.get, "/a", timeout=0.1)
        error = result(waiting.set, "/a", "1", timeout=0.1)
    statement("it is a deadline error", isinstance(error, TimeoutError))
    statement("it is no cancellation", not isinstance(error, libetcd_client.Canceled))
    statement("one endpoint is listed", len(error.endpoints) == 1)


def cancel_when_connected(server, context):
    server.wait_for_connection()
    context.cancel()


def cancel():
    scenario("cancel")
    context = Context()
    with SilentServer() as server, Client(server.url) as waiting:
        canceller = threading.Thread(target=cancel_when_connected, args=(server, context))
        canceller.start()
        error = result(waiting.get, "/a", context=context)
        canceller.join()
        statement("it is a cancellation", isinstance(error, libetcd_client.Canceled))
        result(waiting.set, "/a", "1", context=context)


def no_endpoint_reachable():
    scenario("no endpoint reachable")
    with Client(["http://127.0.0.1:1", "http://127.0.0.1:2"]) as nowhere:
        error = result(nowhere.set, "/a", "1")
    print("endpoints:", len(error.endpoints))
    for endpoint in error.endpoints:
        print_error(endpoint)
    statement("each endpoint is named", all(endpoint.endpoint for endpoint in error.endpoints))


def members():
    found = client.members()
    scenario("members")
    statement("there is a member", len(found) > 0)
    statement("each has an id and a peer URL", all(member.id and member.peer_urls for member in found))
    statement("the leader is one of them", client.leader().id in [member.id for member in found])


def server():
    scenario("server")
    statement("the server's version has three numbers", has_three_numbers(client.server_version().server))
    statement("the server is healthy", client.is_healthy(client.endpoints[0]))


def invalid_argument():
    scenario("invalid argument")
    error = result(client.get, "/../members")
    print("about:", str(error).partition(":")[0])
    result(Client, "ftp://localhost:2379")
    result(client.set, "/a", "1", ttl=-1)


class Call(threading.Thread):
    """In Python without asyncio, what goes on by itself is a thread."""

    def __init__(self, call, *arguments, **options):
        super().__init__()
        self._call = lambda: call(*arguments, **options)
        self.start()

    def run(self):
        try:
            self._response, self._error = self._call(), None
        except Error as error:
            self._error = error

    def outcome(self):
        self.join()
        if self._error is not None:
            raise self._error
        return self._response


def future():
    scenario("future")
    first = Call(client.set, prefix + "/future/1", "one")
    second = Call(client.set, prefix + "/future/2", "two")
    result(first.outcome)
    result(second.outcome)
    context = Context()
    with SilentServer() as server, Client(server.url) as waiting:
        never = Call(waiting.get, "/a", context=context)
        server.wait_for_connection()
        context.cancel()
        result(never.outcome)


def closed():
    scenario("closed")
    client.close()
    result(client.get, prefix + "/set")


def main():
    global prefix, client
    endpoints = os.environ.get("ETCD_ENDPOINTS")
    if len(sys.argv) != 2 or not endpoints:
        sys.exit(f"usage: ETCD_ENDPOINTS=URL[,URL...] {sys.argv[0]} PREFIX")
    prefix, client = sys.argv[1], Client(endpoints)

    version()
    set_and_get()
    create_update_delete()
    values()
    missing_key()
    compare()
    create_in_order()
    directories()
    ttl()
    watcher = client.watch(prefix + "/later", after_index=watch())
    watch_with_a_deadline(watcher)
    watch_stopped(watcher)
    deadline()
    cancel()
    no_endpoint_reachable()
    members()
    server()
    invalid_argument()
    future()
    client.delete(prefix, recursive=True)
    closed()


main()
