"""Moments that a thread or the garbage collector picks only now and then."""

import asyncio
import unittest
from unittest import mock

from libetcd_client import AsyncClient, _library
from libetcd_client._library import lib
from libetcd_client._requests import Requests

from tests.cluster import SilentServer


class Lifetimes(unittest.TestCase):
    def test_a_collected_task_cancels_its_call_only_if_that_is_not_freed_yet(self):
        """The finalizers of a dropped task's coroutine and of its request run in either order."""

        async def cancellations(url, is_request_first):
            async with AsyncClient(url, request_timeout=0) as client:
                request = Requests(client._handle).members(None, None)
                waiting = client._core.queue().result(request)
                waiting.send(None)
                if is_request_first:
                    request.__del__()
                with mock.patch.object(lib, "etcd_future_cancel") as cancel:
                    waiting.close()
                return cancel.call_count

        with SilentServer() as server:
            self.assertEqual([1, 0], [asyncio.run(cancellations(server.url, first)) for first in (False, True)])

    def test_no_thread_can_get_a_function_before_it_has_its_types(self):
        """Without them ctypes cuts pointers to 32 bits."""
        published = []

        class Observed(_library._Quick):
            def __setattr__(self, name, value):
                if name == "etcd_kv_response_packed":
                    published.append((value.restype, value.argtypes))
                super().__setattr__(name, value)

        function = Observed(lib._name).etcd_kv_response_packed
        self.assertEqual([(lib.etcd_kv_response_packed.restype, function.argtypes)], published)
