"""Settings as text, and the words for true and false."""

from __future__ import annotations

import base64
import configparser
import os
import socket
import subprocess
import tempfile
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest import mock

from libetcd_client import Client, Context, Error, InvalidArgument, Txn, setting_names
from libetcd_client._library import lib

from tests.cluster import Call
from tests.v3.support import WAIT, V3Test

LINES = (Path(__file__).parents[3] / "settings.tsv").read_text(encoding="utf-8").splitlines()
ROWS = [line.split("\t") for line in LINES if not line.startswith("#")]
FALSE = "false", "0", "No", " OFF\r", '"false",', "'f' # why", "", 0


class ByName(V3Test):
    def certificate(self) -> dict[str, str]:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        cert, key = Path(folder.name, "cert.pem"), Path(folder.name, "key.pem")
        request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test"]
        subprocess.run(["openssl", *request, "-out", str(cert), "-keyout", str(key)], check=True, capture_output=True)
        files = {"ca": cert, "cert": cert, "key": key}
        return {f"{name}_file": str(path) for name, path in files.items()} | {f"{name}_pem": files[name].read_text() for name in files}

    def described(self, **settings: Any) -> list[str]:
        with Client(**settings) as client:
            return client.describe_settings().splitlines()

    def test_every_row_takes_a_good_value_and_refuses_a_bad_one(self) -> None:
        self.assertEqual(setting_names(), tuple(row[0] for row in ROWS))
        made = self.certificate()
        for name, kind, good, bad, line, *_ in ROWS:
            with self.subTest(name):
                pair = ("cert_pem", "key_pem") if kind == "Pem" else ("cert_file", "key_file")
                others = {"username": "app", **{half: made[half] for half in pair}}
                lines = self.described(**others | {name: made.get(name, good)})
                if line != "-":
                    self.assertIn(line, lines)
                wrong = others | {name: {"NUL": "a\0b", "LONG": "x" * 70000}.get(bad, bad)}
                self.assertRaisesRegex(InvalidArgument, name.removesuffix("_pem"), self.described, **wrong)

    def test_a_section_of_an_ini_file_is_the_settings(self) -> None:
        parser = configparser.ConfigParser()
        parser.read_string("[etcd]\nendpoints = a:1, b:2,\nRequest-Timeout = '1m'\nresend_sets = No\nusername = bob\npassword = hush\n")
        lines = self.described(**parser["etcd"])
        self.assertLessEqual({"endpoints = http://a:1,http://b:2", "request_timeout = 60s", "resend_sets = false"}, set(lines))
        self.assertNotIn("hush", "".join(lines))

    def test_a_number_is_seconds_and_text_needs_a_unit(self) -> None:
        self.assertIn("request_timeout = 1500ms", self.described(request_timeout=1.5))
        self.assertRaisesRegex(InvalidArgument, "^request_timeout: .* with a unit", self.described, request_timeout="3")
        self.assertRaisesRegex(TypeError, "the nearest is 'request_timeout'", self.described, request_timout=3)

    def test_a_token_wins_in_any_order(self) -> None:
        self.assertIn("token = ***", self.described(token="a.b.c", username="bob"))

    def test_a_key_goes_with_the_certificate_of_the_environment(self) -> None:
        made = self.certificate()
        with mock.patch.dict(os.environ, ETCDCTL_CERT=made["cert_file"]):
            Client.from_env(key_file=made["key_file"]).close()
            self.assertRaisesRegex(Error, "ETCDCTL_CERT", Client.from_env)

    def test_an_empty_path_hides_its_variable(self) -> None:
        variables = mock.patch.dict(os.environ, ETCDCTL_CERT="missing.pem", ETCDCTL_KEY="missing.key")
        with variables, Client.from_env(endpoints="a:1", cert_file="", key_file="") as client:
            self.assertEqual(("http://a:1",), client.endpoints)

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

    def test_words_for_false_are_false_in_settings_and_calls(self) -> None:
        self.kv.put("u/10", "kept")
        with warnings.catch_warnings():
            warnings.simplefilter("error")
            for word in FALSE:
                self.assertIn("resend_sets = false", self.described(resend_sets=word))
                self.kv.delete("u/1", prefix=word)
                self.kv.delete("u/1", from_key=word)
                self.assertTrue(self.kv.commit(Txn().if_("u/1", "version", "==", 0, prefix=word)).succeeded)
                self.assertEqual(b"kept", self.new_client(decode=word).kv.get("u/10").value)
            self.assertEqual(1, self.kv.get("u/1", prefix="Yes\r").count)

    def test_another_value_is_refused(self) -> None:
        self.kv.put("u/10", "kept")
        for value, kind in ("disabled", InvalidArgument), (2, InvalidArgument), ([], TypeError), (object(), TypeError):
            self.assertRaisesRegex(kind, "^prefix: has to be True or False", self.kv.delete, "u/1", prefix=value)
        self.assertEqual(b"kept", self.kv.get("u/10").value)

    def test_an_empty_text_asks_for_no_local_read(self) -> None:
        self.assertEqual(self.described(), self.described(quorum_reads=""))
        with mock.patch.object(lib, "etcd_get_options_set_quorum") as setter:
            self.client.keys.get("/", quorum="")
        setter.assert_not_called()
