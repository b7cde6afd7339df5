"""A client opens again in a child, and what it has made stays with the parent. The real servers are in hosts/."""

import os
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
        # Python 3.12 warns of every fork in a process with threads.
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
