"""The login and the headers of a client, and their change while it runs."""

import base64
import socket
from collections.abc import Callable
from typing import Any
from unittest import mock

from libetcd_client import Client, Context, InvalidArgument

from tests.cluster import Call
from tests.v3.support import WAIT, V3Test


class Logins(V3Test):
    def request_over_v2(self, prepare: Callable[[Client], None], **settings: Any) -> bytes:
        with socket.create_server(("127.0.0.1", 0)) as server, Context() as context:
            server.settimeout(WAIT)
            client = self.new_client(f"http://127.0.0.1:{server.getsockname()[1]}", protocol="v2", **settings)
            prepare(client)
            Call(client.get, "/a", context=context)
            with server.accept()[0] as connection, connection.makefile("rb") as stream:
                return b"".join(iter(stream.readline, b"\r\n"))

    def test_requests_have_the_headers_and_the_exact_user(self) -> None:
        request = self.request_over_v2(lambda _: None, username=' "bob"', password="p ", headers={"X-Tenant": "a, b: c"})
        self.assertIn(b"x-tenant: a, b: c\r\n", request.lower())
        self.assertIn(base64.b64encode(b' "bob":p '), request)

    def test_set_token_replaces_the_login(self) -> None:
        self.assertRaisesRegex(InvalidArgument, "give the token alone", self.client.set_token, "Bearer a.b.c")
        self.assertNotIn(b"Basic", self.request_over_v2(lambda client: client.set_token("a.b.c"), username="bob"))

    def test_set_header_replaces_and_removes_a_header(self) -> None:
        def change(client: Client) -> None:
            client.set_header("Authorization", "Bearer new")
            client.set_header("x-tenant", "")

        request = self.request_over_v2(change, headers={"authorization": "Bearer old", "host": "etcd.test", "x-tenant": "a"}).lower()
        self.assertIn(b"authorization: bearer new\r\n", request)
        self.assertIn(b"host: etcd.test\r\n", request)
        self.assertNotIn(b"x-tenant", request)
        self.assertRaisesRegex(InvalidArgument, "user name", self.new_client(username="bob").set_header, "authorization", "a")

    def test_a_child_changes_the_login_and_the_header_in_a_possible_order(self) -> None:
        first, second = self.new_client(username="bob"), self.new_client(headers="authorization: a")
        first.set_header("authorization", "")
        first.set_token("")
        first.set_header("authorization", "a")
        second.set_token("")
        second.set_header("authorization", "")
        second.set_token("a.b.c")
        with mock.patch("libetcd_client._core.getpid", return_value=0):
            for client in first, second:
                self.assertTrue(client.endpoints)
                client.close()
