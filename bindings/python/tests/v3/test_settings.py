"""from_env, and the settings for waiting, selection and metrics."""

import asyncio
import os
import socket
from unittest import mock

from libetcd_client import AsyncClient, Client, ClusterError, Context, DeadlineExceeded, InvalidArgument

from tests.cluster import Call, SilentServer, endpoints
from tests.v3.support import V3Test


class Settings(V3Test):
    def from_env(self, variables, **settings):
        others = {name: value for name, value in os.environ.items() if not name.startswith("ETCDCTL_")}
        with mock.patch.dict(os.environ, others | variables, clear=True):
            client = Client.from_env(**settings)
        self.addCleanup(client.close)
        return client

    def test_both_clients_find_the_cluster_in_the_environment(self):
        async def read():
            async with AsyncClient.from_env(namespace=self.namespace) as client:
                return await client.kv.get("a")

        self.from_env({"ETCDCTL_ENDPOINTS": f'"{endpoints()}"\r'}, namespace=self.namespace).kv.put("a", "1")
        self.assertEqual(b"1", asyncio.run(read()).value)

    def test_a_bad_variable_is_named_unless_an_argument_replaces_it(self):
        for name, value, settings in (
            ("ETCDCTL_ENDPOINTS", "ftp://127.0.0.1:1", {"endpoints": endpoints()}),
            ("ETCDCTL_COMMAND_TIMEOUT", "soon", {"request_timeout": 60}),
            ("ETCDCTL_USER", "no-password", {"username": ""}),
            ("ETCDCTL_USER", "no-password", {"token": "a.b.c"}),
        ):
            self.assertRaisesRegex(InvalidArgument, name, self.from_env, {name: value}, **dict.fromkeys(settings))
            self.assertEqual(self.client.endpoints, self.from_env({name: value}, **settings).endpoints)

    def test_the_command_timeout_holds_for_every_kind_of_call(self):
        with SilentServer() as server:
            client = self.from_env({"ETCDCTL_ENDPOINTS": server.url, "ETCDCTL_COMMAND_TIMEOUT": "0.01s10ms"})
            for call in lambda: client.kv.get("a"), client.leases.list, client.mirror("a").__enter__:
                with Context(timeout=4) as early:
                    self.assertRaises(DeadlineExceeded, call)
                    self.assertIsNone(early.error)

    def test_a_token_is_one_word(self):
        self.assertRaisesRegex(InvalidArgument, "give the token alone", self.new_client, token="Bearer a.b.c")

    def test_an_empty_token_replaces_no_login(self):
        self.assertRaisesRegex(InvalidArgument, "ETCDCTL_USER", self.from_env, {"ETCDCTL_USER": "no-password"}, token="")

    def test_wait_for_ready_waits_until_the_deadline(self):
        with socket.socket() as unready:
            unready.bind(("127.0.0.1", 0))
            url = f"http://127.0.0.1:{unready.getsockname()[1]}"
            self.assertRaises(ClusterError, self.new_client(url).kv.put, "a", "1")
            self.assertRaises(DeadlineExceeded, self.new_client(url, wait_for_ready=True).kv.put, "a", "1", timeout=0.2)

    def test_nearest_measures_every_endpoint(self):
        with SilentServer() as first, SilentServer() as second, Context() as context:
            Call(self.new_client(f"{first.url},{second.url}", selection="nearest").kv.put, "a", "1", context=context)
            first.accept()
            second.accept()

    def test_balanced_is_a_selection(self) -> None:
        client = self.new_client(selection="balanced")
        client.kv.put("a", "1")
        self.assertIn("selection = balanced", client.describe_settings())

    def test_the_metrics_name_the_operation_on_request(self):
        for client, labelled in (self.client, False), (self.new_client(operation_label=True), True):
            client.kv.get("a")
            self.assertEqual(labelled, 'operation="kv_get"' in client.metrics())
