import asyncio
import json
import logging
import socket
from unittest.mock import patch

import libetcd_client
from libetcd_client import AsyncClient, Context, DeadlineExceeded

from tests.cluster import Call, SilentServer, endpoints
from tests.v3.support import WAIT, V3Test, until


class Clients(V3Test):
    def test_close_returns_at_its_limit(self) -> None:
        for timeout, limit in (None, 5000), (2, 2000):
            client = self.new_client()
            with patch("libetcd_client._client_base.invoke", side_effect=DeadlineExceeded("late")) as invoke:
                client.close(timeout)
            self.assertEqual([limit], [call.args[2] for call in invoke.call_args_list])

    def refusing_url(self) -> str:
        unused = socket.socket()
        self.addCleanup(unused.close)
        unused.bind(("127.0.0.1", 0))
        return f"http://127.0.0.1:{unused.getsockname()[1]}"

    def test_the_request_timeout_ends_the_start_of_a_mirror_or_watcher(self) -> None:
        with SilentServer() as server:
            client = self.new_client(server.url, request_timeout=0.05)
            for call in client.mirror("a").__enter__, client.kv.watch("a").__enter__:
                self.assertRaises(DeadlineExceeded, call)

    def test_an_outage_and_its_end_are_reported(self) -> None:
        client = self.new_client(self.refusing_url())
        changes = client.reachability(0.05, context=Context(timeout=WAIT))
        self.assertIsInstance(next(changes).reason, libetcd_client.Error)
        client.set_endpoints(endpoints())
        self.assertTrue(next(changes).reachable)
        client.close()
        self.assertEqual([], list(changes))

    def test_an_outage_is_reported_in_asyncio(self) -> None:
        async def first() -> bool:
            async with AsyncClient(self.refusing_url()) as client:
                return (await client.reachability(0.05, context=Context(timeout=WAIT)).__anext__()).reachable

        self.assertFalse(asyncio.run(first()))

    def test_a_failed_sync_is_logged(self) -> None:
        with self.assertLogs("etcd", "WARNING") as log, self.new_client(self.refusing_url(), logger=logging.getLogger("etcd")) as client:
            client.start_auto_sync(10)
            until(lambda: log.output)
            client.stop_auto_sync()

    def test_a_key_is_kept_alive_until_the_context_ends(self) -> None:
        key = "/" + self.namespace + "alive"
        self.client.set(key, "mine", ttl=300)
        self.assertRaises(libetcd_client.CompareFailed, self.client.keep_alive, key, 900, prev_value="other", timeout=WAIT)
        with Context() as context:
            call = Call(self.client.keep_alive, key, 900, context=context)
            until(lambda: self.client.get(key).node.ttl > 300)
        self.assertRaises(libetcd_client.Canceled, call.result)

    def test_statistics_exist_over_v2(self) -> None:
        self.client.get("/")
        if self.client.protocol == 2:
            self.assertIn("getsSuccess", json.loads(self.client.stats("store")))
        else:
            self.assertRaises(libetcd_client.Unsupported, self.client.stats, "store")

    def test_discovery_asks_the_named_server(self) -> None:
        with socket.socket(type=socket.SOCK_DGRAM) as server, Context() as context:
            server.bind(("127.0.0.1", 0))
            server.settimeout(WAIT)
            call = Call(libetcd_client.discover_srv, "example.test", name_servers=f"127.0.0.1:{server.getsockname()[1]}", context=context)
            self.assertIn(b"\x07example\x04test", server.recv(512).lower())
        self.assertRaises(libetcd_client.Error, call.result)
