"""The hook around each call."""

import asyncio
import contextvars
import socket
import sys
import threading
import unittest

from libetcd_client import AsyncClient, Canceled, ConditionFailed, Context

from tests.cluster import Call, SilentServer, endpoints
from tests.v3.support import WAIT, V3Test, program

TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
SPAN = contextvars.ContextVar("span", default=None)


class Recorder:
    """Notes each call that has ended, and where its two halves ran."""

    def __init__(self):
        self.calls, self.places = [], []

    def __call__(self, _call):
        began = threading.current_thread(), SPAN.get()

        def after(call):
            self.calls.append(call)
            self.places += began, (threading.current_thread(), SPAN.get())

        return after


class Blocking(V3Test):
    def test_the_hook_sees_each_call_on_the_calling_thread(self):
        hook = Recorder()
        client = self.new_client(hook=hook)
        client.kv.put("a", "1")
        self.assertRaises(ConditionFailed, client.kv.put, "a", "2", prev_revision=0)
        client.leases.list()
        self.assertEqual([(threading.current_thread(), None)] * 6, hook.places)
        put, refused, leases = hook.calls
        self.assertEqual(("kv_put", 1, "ETCD_OK", None), (put.operation, put.attempts, put.status_name, put.error))
        self.assertIn(put.endpoint, client.endpoints)
        self.assertEqual((ConditionFailed.status, b"1"), (refused.status, refused.error.kv.value))
        self.assertEqual(("lease_list", 0), (leases.operation, leases.status))

    def test_the_traceparent_is_sent(self):
        with socket.create_server(("127.0.0.1", 0)) as server, Context() as context:
            server.settimeout(WAIT)
            url = f"http://127.0.0.1:{server.getsockname()[1]}"
            client = self.new_client(url, protocol=2, hook=lambda call: setattr(call, "traceparent", TRACEPARENT))
            call = Call(client.get, "/a", context=context)
            with server.accept()[0] as connection, connection.makefile() as request:
                self.assertIn(f"traceparent: {TRACEPARENT}\n", [line.lower() for line in iter(request.readline, "\n")])
                context.cancel()
                self.assertRaises(Canceled, call.result)

    def test_a_failure_of_the_hook_is_logged_and_the_write_succeeds(self):
        hooks = {
            "ZeroDivisionError": lambda call: 1 / 0,
            "KeyError": lambda call: lambda call: {}[0],
            "traceparent: was not sent": lambda call: setattr(call, "traceparent", "wrong"),
        }
        for message, hook in hooks.items():
            with self.assertLogs("etcd_client") as logs:
                self.new_client(hook=hook).kv.put("a", message)
            self.assertIn(message, logs.output[0])
            self.assertEqual(message.encode(), self.kv.get("a").value)
        self.assertRaisesRegex(TypeError, "hook", self.new_client, hook=asyncio.sleep)

    def test_a_hook_can_make_a_call_which_has_no_hook(self):
        def hook(call):
            seen.append((call.operation, client.kv.get("a").value))
            return lambda call: seen.append((call.attempts, client.kv.get("a").value))

        seen, client = [], self.new_client(hook=hook)
        client.kv.put("a", "1")
        self.assertEqual([("kv_put", None), (1, b"1")], seen)

    def test_the_hook_sees_the_calls_that_have_one_in_the_library(self):
        hook = Recorder()
        client, key = self.new_client(hook=hook), "/" + self.namespace + "a"
        with client.register("r", "1"), client.mirror("") as mirror, client.kv.watch("a") as watcher, client.try_lock("job"):
            client.kv.put("a", "1")
            mirror.changed(0), watcher.next(timeout=WAIT), next(client.kv.scan("a"))
        with client.keys.watch(key, after_index=self.client.keys.set(key, "0").index) as watcher:
            self.client.keys.set(key, "1")
            watcher.next(timeout=WAIT)
        expected = ["client_try_lock", "kv_put", "kv_scan_next", "lock_release", "registration_close"]
        self.assertEqual(expected, [call.operation for call in hook.calls])
        self.assertEqual([True] * 3, [call.attempts > 0 and call.endpoint in client.endpoints for call in hook.calls[:3]])

    @unittest.skipIf(sys.platform == "win32", "it has no such timer")
    def test_no_interrupt_is_lost_on_the_way_into_the_hook(self):
        source = f"""
from libetcd_client import Client
kv = Client({endpoints()!r}, hook=lambda call: lambda call: None).kv
signal.signal(signal.SIGALRM, signal.default_int_handler)
for number in range(150):
    try:
        signal.setitimer(signal.ITIMER_REAL, 0.0005 + number * 2e-6)
        while signal.getitimer(signal.ITIMER_REAL)[0]:
            kv.get("a")
        kv.get("a")
        print("lost")
    except KeyboardInterrupt:
        pass
print("done")
"""
        with program(source) as child:
            self.assertEqual("done\n", child.stdout.read())

    def test_ctrl_c_inside_the_hook_ends_the_call(self):
        def interrupt(_call):
            raise KeyboardInterrupt

        with SilentServer() as server:
            client = self.new_client(server.url, hook=interrupt)
            self.assertRaises(KeyboardInterrupt, client.kv.get, "a")
        self.assertRaises(KeyboardInterrupt, self.new_client(hook=lambda call: interrupt).kv.get, "a")
        self.assertIsNone(self.kv.get("a").value)


class Asyncio(V3Test, unittest.IsolatedAsyncioTestCase):
    async def test_the_hook_sees_the_variables_of_the_calling_task(self):
        asyncio.get_running_loop().slow_callback_duration = WAIT
        hook = Recorder()
        async with AsyncClient(endpoints(), namespace=self.namespace, request_timeout=WAIT, hook=hook) as client:
            SPAN.set("mine")
            await client.kv.update("a", lambda _: "1")
            await client.leases.list()
        self.assertEqual(["kv_stm_get", "kv_stm_commit", "lease_list"], [call.operation for call in hook.calls])
        self.assertEqual([(threading.current_thread(), "mine")] * 6, hook.places)

    async def test_the_hook_hears_the_end_of_a_cancelled_call(self):
        asyncio.get_running_loop().slow_callback_duration = WAIT
        ended = asyncio.Queue()
        with SilentServer() as server:
            async with AsyncClient(server.url, request_timeout=WAIT, hook=lambda call: ended.put_nowait) as client:
                task = asyncio.create_task(client.kv.get("a"))
                await asyncio.sleep(0)
                task.cancel()
                self.assertIsNotNone((await asyncio.wait_for(ended.get(), WAIT)).error)
