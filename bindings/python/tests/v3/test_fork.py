"""A client opens again in a child, and what it has made stays with the parent. The real servers are in hosts/."""

import os
import subprocess
import tempfile
import unittest

from tests.cluster import endpoints
from tests.v3.support import V3Test, program

HEAD = """
import asyncio, atexit, os, sys, threading
from libetcd_client import *
SETTINGS = dict(endpoints={endpoints!r}, namespace={namespace!r}, request_timeout=60)
def in_child(function):
    if (pid := os.fork()) == 0:
        function()
        sys.exit()
    assert os.waitpid(pid, 0)[1] == 0
"""


class Programs(V3Test):
    def output_of(self, source, before=""):
        with program(before + HEAD.format(endpoints=endpoints(), namespace=self.namespace) + source) as child:
            output = child.stdout.read()
            self.assertEqual(0, child.wait(), output)
        # Python warns of every fork in a process with threads.
        return "".join(line for line in output.splitlines(True) if "DeprecationWarning" not in line and "os.fork()" not in line)


@unittest.skipUnless(hasattr(os, "fork"), "there is no fork here")
class Fork(Programs):
    def test_a_child_has_the_settings_and_their_changes(self):
        source = """
client = Client(**{**SETTINGS, "endpoints": "http://127.0.0.1:1"}, decode=True)
kv = client.kv
client.set_endpoints(SETTINGS["endpoints"])
kv.put("a", "1")
in_child(lambda: print(repr(kv.get("a").value)))
client.close()
def closed():
    try: kv.get("a")
    except Closed: print("closed")
in_child(closed)
"""
        self.assertEqual("'1'\nclosed\n", self.output_of(source))

    def test_a_worker_that_cannot_read_the_key_has_the_certificate_of_its_parent(self):
        source = """
import http.server, json, logging, ssl
class Etcd(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        name = self.connection.getpeercert()["subject"][0][0][1]
        body = json.dumps({"action": "get", "node": {"key": "/a", "value": name}}).encode()
        self.send_response_only(200)
        self.send_header("X-Etcd-Index", "1")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=CERT)
context.load_cert_chain(CERT, KEY)
context.verify_mode = ssl.CERT_REQUIRED
server = http.server.HTTPServer(("127.0.0.1", 0), Etcd)
server.socket = context.wrap_socket(server.socket, server_side=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
logging.disable()
client = Client(f"https://127.0.0.1:{server.server_port}", protocol=2, cert_file=CERT, key_file=KEY, insecure_skip_verify=True)
def ask():
    print(client.keys.get("/a").node.value, flush=True)
def work():
    if os.getuid() == 0:
        os.setuid(65534)
    else:
        os.chmod(KEY, 0)
    ask()
    in_child(ask)
ask()
in_child(work)
"""
        with tempfile.TemporaryDirectory() as folder:
            cert, key = f"{folder}/cert.pem", f"{folder}/key.pem"
            request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=app"]
            subprocess.run(["openssl", *request, "-out", cert, "-keyout", key], check=True, capture_output=True)
            self.assertEqual("app\n" * 3, self.output_of(source, f"CERT, KEY = {cert!r}, {key!r}"))

    def test_inherited_objects_raise_and_the_child_leaves_their_blocks_quietly(self):
        source = """
client = Client(**SETTINGS)
def use():
    for call in (
        lock.check, lock.release, lock.wait_lost, lambda: client.kv.put("a", "1", lock=lock), session.close, session.detach,
        lambda: client.leases.revoke(session), watcher.next, lambda: watcher.revision, lambda: next(watcher.changes()), keys.next,
        lambda: mirror["m"], lambda: mirror.age, mirror.wait, registration.close, lambda: client.kv.get("a", context=context),
    ):
        try: print("not refused:", call(), call)
        except Forked: pass
    print(lock.is_held, session.is_alive, client.lock_holder("job").key == lock.key)
with client, client.lock("job") as lock, client.session() as session, client.kv.watch("w") as watcher, client.keys.watch("/w") as keys:
    with client.mirror("m") as mirror, client.register("r", "1") as registration, Context() as context:
        mirror.get("m")
        in_child(use)
        client.kv.put("a", "1", lock=lock, lease=session)
        print(client.kv.get("r").value)
"""
        self.assertEqual("False False True\nb'1'\n", self.output_of(source))

    def test_an_async_client_gets_a_loop_in_each_process(self):
        source = """
client, loop = AsyncClient(**SETTINGS), asyncio.new_event_loop()
async def count():
    print(await client.kv.update("n", lambda value: (value or b"") + b"x"))
loop.run_until_complete(count())
def child():
    asyncio.run(count())
    asyncio.run(client.close())
    os._exit(0)  # asyncio itself would take the parent's descriptors out of the shared epoll
in_child(child)
loop.run_until_complete(count())
"""
        self.assertEqual("b'x'\nb'xx'\nb'xxx'\n", self.output_of(source))


class Exit(Programs):
    def test_all_is_released_after_the_last_handler_although_threads_wait(self):
        before = "import atexit; atexit.register(lambda: print(lock.is_held, client.kv.get('r').value))"
        source = """
client = Client(**SETTINGS)
lock, registration = client.lock("job", ttl=600), client.register("r", "1", ttl=600)
registration.wait()
for wait in client.kv.watch("w").next, lambda: client.lock("job", ttl=600):
    threading.Thread(target=wait, daemon=True).start()
while client.kv.get("job/", prefix=True).count < 2:
    pass
"""
        self.assertEqual("True b'1'\n", self.output_of(source, before))
        self.assertEqual({}, self.kv.get("", prefix=True).to_dict())

    def test_a_finalizer_can_still_write(self):
        source = """
class Last:
    kv = Client(**SETTINGS).kv
    def __del__(self): self.kv.put("last", "1")
last = Last()
"""
        self.assertEqual("", self.output_of(source))
        self.assertEqual(b"1", self.kv.get("last").value)
