"""The package does its process no harm: real signals, slow log handlers, many waits, and what is dropped or closed twice."""

import asyncio
import contextlib
import copy
import dataclasses
import gc
import http.client
import logging
import pickle
import socket
import sys
import threading
import time
import unittest
import warnings
from urllib.parse import urlsplit

from libetcd_client import AsyncClient, Client, Closed, Context, DeadlineExceeded, Node

from tests.cluster import Call, SilentServer, endpoints
from tests.relay import Relay
from tests.v3.support import WAIT, V3Test, program, resources, until


def count(kind):
    return sum(name.startswith(kind) for name in resources())


class Signals(V3Test):
    def output_of(self, source):
        head = f"""
import faulthandler, time
from libetcd_client import *
signal.alarm(0)  # the tests need this timer
faulthandler.dump_traceback_later({WAIT}, exit=True)
SETTINGS = dict(endpoints={endpoints()!r}, namespace={self.namespace!r}, request_timeout={WAIT})
"""
        with program(head + source) as child:
            return child.stdout.read()

    @unittest.skipIf(sys.platform == "win32", "it has no such timer")
    def test_ctrl_c_at_the_beginning_of_a_call_leaves_nothing_behind(self):
        """The signal mostly arrives in the C function that begins the call, so Python handles it just as that returns."""
        source = """
client = Client(**SETTINGS)
session, watcher = client.session(600), client.kv.watch("a").__enter__()
signal.signal(signal.SIGALRM, signal.default_int_handler)
for number in range(60):
    for call in lambda: session.lock(f"job/{number}"), lambda: watcher.next(timeout=600):
        try:
            signal.setitimer(signal.ITIMER_REAL, 1e-5 + number * 5e-6)
            call()
            time.sleep(600)
        except KeyboardInterrupt:
            pass
    assert client.kv.put("a", "").revision == watcher.next(timeout=600).revision
while client.kv.get("job/", prefix=True).count:
    time.sleep(0.01)
print("done")
"""
        self.assertEqual("done\n", self.output_of(source))

    @unittest.skipIf(sys.platform == "win32", "it has no such timer")
    def test_a_handler_can_call_a_client_that_has_a_hook(self):
        source = """
client, handled = Client(**SETTINGS, hook=lambda call: lambda call: None), []
signal.signal(signal.SIGALRM, lambda *_: handled.append(client.kv.get("a")))
for number in range(200):
    signal.setitimer(signal.ITIMER_REAL, 0.00001 + number * 5e-6)
    while len(handled) <= number:
        client.kv.get("a")
print("done")
"""
        self.assertEqual("done\n", self.output_of(source))


class Logs(V3Test):
    def setUp(self):
        super().setUp()
        self.logger, self.handler = logging.Logger("busy", logging.DEBUG), logging.Handler()  # noqa: LOG001
        self.logger.addHandler(self.handler)
        self.records = []
        self.handler.emit = self.records.append
        refusing = socket.socket()
        self.addCleanup(refusing.close)
        refusing.bind(("127.0.0.1", 0))
        self.refusing_url = f"http://127.0.0.1:{refusing.getsockname()[1]}"

    def test_a_busy_handler_delays_no_call(self):
        client, is_waiting = self.new_client(self.refusing_url, logger=self.logger), threading.Event()
        self.logger.addFilter(lambda _: is_waiting.set() or True)
        with self.handler.lock:
            client.start_auto_sync(10)
            self.assertTrue(is_waiting.wait(WAIT))
            client.stop_auto_sync()
            client.set_endpoints(endpoints())
            call = Call(client.kv.put, "a", "1")
            call.join(WAIT)
            self.assertFalse(call.is_alive())
        call.result()

    def test_a_handler_can_call_the_client(self):
        self.handler.emit = lambda _: self.records or self.records.append(self.client.leases.list())
        self.new_client(self.refusing_url, logger=self.logger).start_auto_sync(10)
        until(lambda: self.records)

    def test_close_delivers_the_last_messages(self):
        began = threading.Event()
        self.handler.emit = lambda record: (began.set(), threading.Event().wait(0.05), self.records.append(record))
        with self.new_client(self.refusing_url, logger=self.logger) as client:
            client.start_auto_sync(10)
            self.assertTrue(began.wait(WAIT))
        self.assertTrue(self.records)

    @unittest.skipIf(sys.platform == "win32", "there is no fork here")
    def test_a_child_logs_too_and_so_does_a_program_that_exits_at_once(self):
        source = f"""
import logging, os, sys, warnings
from libetcd_client import *
warnings.simplefilter("ignore")
logging.basicConfig(level=logging.DEBUG, format="%(process)d")
client = Client({self.refusing_url!r}, logger=logging.getLogger())
os.fork() and os.wait()
try: client.kv.get("a")
except ClusterError: pass
"""
        with program(source) as child:
            self.assertEqual(2, len(set(map(int, child.stdout.read().split()))))


class Dropped(V3Test):
    def setUp(self):
        super().setUp()
        self.kv.get("a")
        gc.collect()

    def test_a_client_with_a_logger_or_a_hook_is_freed(self):
        before = resources()
        for settings in {"logger": logging.getLogger("dropped")}, {"hook": lambda call: None}:
            Client(endpoints(), request_timeout=WAIT, **settings).kv.get("a")
            until(lambda: resources() <= before)

    def test_an_async_client_is_freed_while_its_loop_runs_and_afterwards(self):
        async def use():
            await AsyncClient(endpoints(), request_timeout=WAIT).kv.get("a")

        async def use_and_go_on():
            before = resources()
            await use()
            while not resources() <= before:
                await asyncio.sleep(0.01)

        before = resources()
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", ResourceWarning)
            asyncio.run(asyncio.wait_for(use_and_go_on(), WAIT))
            asyncio.run(use())
        until(lambda: resources() <= before)

    def test_a_session_keeps_its_keys_and_its_locks(self):
        self.kv.put("a", "1", lease=self.client.session(600))
        lock = self.client.session(600).lock("job")
        self.client.session(600).close()  # which a revocation of the others would precede
        self.assertEqual((b"1", lock.key), (self.kv.get("a").value, self.client.lock_holder("job").key))


class Closing(V3Test):
    def setUp(self):
        super().setUp()
        etcd = urlsplit(endpoints().split(",")[0])
        self.relay = Relay((etcd.hostname, etcd.port))
        self.addCleanup(self.relay.close)

    def test_a_second_close_waits_for_the_first(self):
        client = self.new_client(self.relay.url)
        lock = client.lock("job", ttl=600)
        self.relay.cut()
        first = Call(client.close, WAIT)
        until(lambda: not lock.is_held)
        threading.Timer(0.1, self.relay.mend).start()
        client.close(WAIT)
        self.assertIsNone(self.client.lock_holder("job"))
        first.result()

    def test_a_watcher_that_is_dropped_after_a_cancelled_wait_troubles_no_loop(self):
        async def drop_watchers(url):
            reports = []
            asyncio.get_running_loop().set_exception_handler(lambda _, report: reports.append(report["message"]))
            async with AsyncClient(url) as client:
                for _ in range(30):
                    with self.assertRaises(TimeoutError):
                        await asyncio.wait_for(client.keys.watch("/a").next(), 0.003)
            gc.collect()
            return reports

        with SilentServer() as server:
            self.assertEqual([], asyncio.run(drop_watchers(server.url)))

    def test_in_asyncio_too(self):
        async def close_twice():
            client = AsyncClient(self.relay.url, namespace=self.namespace, request_timeout=WAIT)
            lock = await client.lock("job", ttl=600)
            self.relay.cut()
            first = asyncio.create_task(client.close(WAIT))
            while lock.is_held:
                await asyncio.sleep(0.01)
            asyncio.get_running_loop().call_later(0.1, self.relay.mend)
            await client.close(WAIT)
            holder = self.client.lock_holder("job")
            await first
            return holder

        self.assertIsNone(asyncio.run(close_twice(), debug=False))


class ManyWaits(V3Test):
    TASKS = 2000

    def test_tasks_take_no_threads_and_few_descriptors(self):
        async def wait_in_each(url):
            client = AsyncClient(url, protocol=3, request_timeout=10 * WAIT)
            mirror, registration = client.mirror("a"), client.register("a", "1")
            watcher, keys = client.kv.watch("a"), client.keys.watch("/a")
            waits = {
                "ready": watcher.ready,
                "mirror.wait": mirror.wait,
                "mirror.changed": lambda: mirror.changed(0),
                "lock": lambda: client.lock("job"),
                "try_lock": lambda: client.try_lock("job"),
                "registration.wait": registration.wait,
                "next of a keys watcher": keys.next,
                "context": Context().wait_async,
            }
            for name, wait in waits.items():
                threads, descriptors = count("thread"), count("descriptor")
                tasks = [asyncio.ensure_future(wait()) for _ in range(self.TASKS)]
                await asyncio.sleep(0)
                self.assertLess(count("thread"), threads + 5, name)
                self.assertLess(count("descriptor"), descriptors + 50, name)
                self.assertEqual([], [task for task in tasks if task.done()], name)
                for task in tasks:
                    task.cancel()
                await asyncio.wait(tasks)
            await client.close(0.001)

        with SilentServer() as server:
            asyncio.run(wait_in_each(server.url), debug=False)

    def test_closing_a_mirror_ends_its_waits_although_a_traceback_refers_to_it(self):
        mirror = self.client.mirror("a")
        try:
            mirror.wait(2**62, timeout=0.001)
        except DeadlineExceeded as error:
            self.kept = error
        call = Call(mirror.wait, 2**62)
        until(lambda: len(mirror._waits) == 2)
        mirror.close()
        self.assertRaises(Closed, call.result)


class DeepListings(V3Test):
    def test_the_deepest_listing_can_be_read_compared_shown_and_copied(self):
        top = "/" + self.namespace.rstrip("/")
        # Without TLS, etcd takes so long a key only on a connection that has been used before.
        with contextlib.closing(http.client.HTTPConnection(urlsplit(endpoints().split(",")[0]).netloc)) as connection:
            for method, path in ("GET", "/version"), ("PUT", f"/v2/keys{top}{'/a' * 4094}?value=deep"):
                connection.request(method, path)
                connection.getresponse().read()
        self.addCleanup(self.client.keys.delete, top, recursive=True)
        listing = self.client.keys.get(top, recursive=True)
        node, levels = listing.node, 1
        while node.nodes:
            node, levels = node.nodes[0], levels + 1
        self.assertEqual((4095, "deep"), (levels, node.value))
        same = pickle.loads(pickle.dumps(listing))
        self.assertTrue(same == listing == copy.deepcopy(listing) and hash(same) == hash(listing) and same.node != listing.node.nodes[0])
        self.assertEqual(4095, repr(listing).count("Node("))

    def test_a_response_is_what_its_constructors_would_make(self):
        top = "/" + self.namespace.rstrip("/")
        for key in "b/c", "b/d", "a", "e/f":
            self.client.keys.set(f"{top}/{key}", key + "\0é")
        listing = self.client.keys.get(top, recursive=True, sort=True)
        self.client.keys.set(top + "-", ttl=600)
        replaced = self.client.keys.set(top + "-")
        for one in listing, listing.node, replaced, replaced.prev_node:
            self.assertEqual(vars(dataclasses.replace(one)), vars(one))
        self.assertEqual(["b/c\0é", "b/d\0é"], [node.value for node in listing.node.nodes[1].nodes])
        self.assertAlmostEqual(time.time() + 600, replaced.prev_node.expiration.timestamp(), delta=WAIT)
        self.assertEqual(listing.node, eval(repr(listing.node), {"Node": Node}))
        self.assertEqual(["a", "b", "e"], [node.key[-1] for node in copy.deepcopy(listing.node).nodes])
