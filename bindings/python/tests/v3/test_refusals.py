"""Loops over a mirror while the password changes."""

import asyncio
import time
import unittest
from unittest import mock
from urllib.parse import urlsplit

from libetcd_client import ApiError, AsyncClient, Client, Context

from tests.cluster import Call
from tests.relay import Relay
from tests.v3.support import WAIT, private_etcd, until


class Refusals(unittest.TestCase):
    def test_a_loop_that_keeps_going_outlasts_a_new_password_without_spinning(self):
        def follow(mirror, **options):
            for state in mirror.changes(context=Context(timeout=WAIT), **options):
                begun.append(True)
                if state.get("a") == b"new":
                    return True

        async def follow_in_asyncio():
            async for state in mirrors[2].changes(context=Context(timeout=WAIT), keep_going=True):
                begun.append(True)
                if state.get("a") == b"new":
                    return True

        with private_etcd() as url, Client(url, protocol=3, request_timeout=WAIT) as root:
            root.auth.add_user("root", "old"), root.auth.grant_roles("root", "root"), root.auth.enable()
            root.set_credentials("root", "old")
            relay = Relay(("127.0.0.1", urlsplit(url).port))
            self.addCleanup(relay.close)
            clients = [kind(relay.url, username="root", password="old", request_timeout=WAIT) for kind in (Client, AsyncClient)]
            self.addCleanup(lambda: (clients[0].close(), asyncio.run(clients[1].close())))
            mirrors, begun = [clients[0].mirror("a"), clients[0].mirror("a"), clients[1].mirror("a")], []
            waits = [mock.patch.object(mirror, "changed", wraps=mirror.changed).start() for mirror in mirrors[1:]]
            strict = Call(follow, mirrors[0])
            loops = Call(follow, mirrors[1], keep_going=True), Call(asyncio.run, follow_in_asyncio(), debug=False)
            until(lambda: len(begun) == 3)

            began = time.monotonic()
            root.auth.change_password("root", "new")
            root.set_credentials("root", "new")
            relay.cut(), relay.mend()
            until(lambda: not strict.is_alive())
            self.assertRaisesRegex(ApiError, "password", strict.result)
            self.assertRaisesRegex(ApiError, "password", follow, clients[0].mirror("a"), keep_going=True)  # it has had no state
            until(lambda: all(wait.call_count > 14 for wait in waits) or not all(loop.is_alive() for loop in loops))
            self.assertLessEqual(max(wait.call_count for wait in waits), 10 + 4 * (time.monotonic() - began))

            for client in clients:
                client.set_credentials("root", "new")
            root.kv.put("a", "new")
            self.assertEqual([True, True], [loop.result() for loop in loops])
