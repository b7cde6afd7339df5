import asyncio
from contextlib import ExitStack
from unittest import mock
from urllib.parse import urlsplit

from libetcd_client import AsyncClient, Closed, ClusterError, Context, DeadlineExceeded

from tests.cluster import endpoints
from tests.relay import Relay
from tests.v3.support import WAIT, V3Test, until


class Outages(V3Test):
    def setUp(self):
        super().setUp()
        etcd = urlsplit(endpoints().split(",")[0])
        self.relay = Relay((etcd.hostname, etcd.port))
        self.addCleanup(self.relay.close)
        self.far = self.new_client(self.relay.url)

    def mending_after_the_error(self, watcher):
        """Ends the outage only when `next` has raised it, so the loop cannot miss it."""
        original = watcher.next

        def next_one(**options):
            try:
                return original(**options)
            except ClusterError:
                self.relay.mend()
                mended.append(True)
                raise

        mended = []
        self.addCleanup(lambda: self.assertTrue(mended))
        return mock.patch.object(watcher, "next", next_one)

    def test_the_plain_loop_names_changes_which_waits(self):
        with self.far.kv.watch("a") as watcher:
            self.relay.cut()
            self.kv.put("a", "1")
            self.assertRaisesRegex(ClusterError, r"watcher\.changes\(\)", list, watcher)
            with self.mending_after_the_error(watcher):
                self.assertEqual([b"1"], [event.kv.value for event in next(watcher.changes())])
            self.assertRaises(DeadlineExceeded, list, watcher.changes(context=Context(timeout=0.01)))
        self.assertEqual([], list(watcher.changes()))

    def test_a_watcher_of_the_keys_api_waits_too(self):
        key = "/" + self.namespace + "a"
        with self.far.keys.watch(key, after_index=self.far.keys.set(key, "0").index) as watcher:
            self.relay.cut()
            self.client.keys.set(key, "1")
            with self.assertRaisesRegex(ClusterError, r"watcher\.changes\(\)") as raised:
                next(watcher)
            self.assertTrue(raised.exception.is_transient)
            with self.mending_after_the_error(watcher):
                self.assertEqual("1", next(watcher.changes()).node.value)

    def test_the_block_of_a_watch_from_now_on_is_entered_only_if_etcd_has_it(self):
        async def enter():
            async with AsyncClient(self.relay.url) as client:
                async with client.keys.watch("/a", after_index=1):
                    pass
                with self.assertRaises(ClusterError):
                    async with client.keys.watch("/a"):
                        pass

        self.relay.cut()
        asyncio.run(enter())
        with self.far.keys.watch("/a", after_index=1):
            pass
        for watcher in self.far.keys.watch("/a"), self.far.kv.watch("a"):
            self.assertRaises(ClusterError, watcher.__enter__)
            self.assertRaises(Closed, watcher.next)

    def test_asyncio_waits_too(self):
        async def next_one(**options):
            try:
                return await type(watcher).next(watcher, **options)
            except ClusterError:
                self.relay.mend()
                raise

        async def follow():
            nonlocal watcher
            async with AsyncClient(self.relay.url, namespace=self.namespace, request_timeout=WAIT) as client:
                watcher = client.kv.watch("a")
                await watcher.ready()
                self.relay.cut()
                self.kv.put("a", "1")
                watcher.next = next_one
                return await watcher.changes(context=Context(timeout=WAIT)).__anext__()

        watcher = None
        self.assertEqual(b"1", asyncio.run(follow()).events[0].kv.value)

    def test_a_finished_block_does_not_fail_and_is_released_later(self):
        # The end of a block may take the whole request timeout, and its beginning must not fail for a short one.
        far = self.new_client(self.relay.url, request_timeout=0.1)
        with ExitStack() as blocks:
            blocks.push(far.lock("job", ttl=600))
            far.kv.put("s", "1", lease=blocks.push(far.session(600, timeout=WAIT)), timeout=WAIT)
            blocks.push(far.register("r", "1", ttl=600)).wait(timeout=WAIT)
            self.relay.cut()
        self.assertEqual(3, self.kv.get("", prefix=True).count)
        self.relay.mend()
        until(lambda: self.kv.get("", prefix=True).count == 0)
