"""Errors and the log name Python's arguments and methods, and no C function."""

import asyncio
import logging
import os
import socket
import ssl
import subprocess
import tempfile
import threading
from contextlib import suppress
from pathlib import Path

from libetcd_client import AsyncClient, Client, ClusterError, Context, Error, InvalidArgument, Txn

from tests.cluster import SilentServer
from tests.v3.support import WAIT, V3Test, private_etcd, program, until


class Advice(V3Test):
    def says(self, word, message):
        self.assertIn(word, message)
        self.assertNotRegex(message, r"etcd_[a-z]+_[a-z]|_set_|ETCD_[A-Z]|«")

    def advises(self, word, call, *arguments, **options):
        with self.assertRaises(Error) as raised:
            call(*arguments, **options)
        self.says(word, str(raised.exception))
        for error in raised.exception.endpoints:
            self.says("", str(error))

    def test_keys_locks_and_mirrors(self):
        self.kv.put("a", "1")
        with self.client.lock("job"), SilentServer() as server:
            self.advises("client.lock", self.client.try_lock, "job")
            self.advises("wait()", self.new_client(server.url).mirror("m").get, "m")
        self.advises("error.kv", self.kv.put, "a", "2", prev_revision=0)
        self.advises("from_key=True", self.kv.delete, "", prefix=True)
        self.advises("range_end=", self.kv.get, "a", prefix=True, range_end="b")
        self.advises("ttl=", self.kv.put, "a", "1", ttl=0)
        self.advises("Txn.", self.kv.commit, Txn().put("a", "1").if_("a", "version", "==", 0))
        self.advises("kv.get", self.client.mirror("m").get, "other")
        self.advises("try_lock", self.client.lock, "free", timeout=0)

    def test_the_keys_api_gives_reasons(self):
        self.assertRaisesRegex(InvalidArgument, "^ttl: has to be above 0", self.client.keys.set, "/g", "x", ttl=0)
        self.assertRaisesRegex(InvalidArgument, "^prev_value: is empty", self.client.keys.set, "/g", "x", prev_value="")
        self.assertRaisesRegex(InvalidArgument, "^prev_value: is empty", self.client.keys.delete, "/g", prev_value="")
        self.assertRaisesRegex(InvalidArgument, "^idle_timeout: must not be negative", self.client.keys.watch, "/g", idle_timeout=-1)

    def test_the_client_itself_refuses_a_watch_that_may_be_meant_for_kv(self):
        self.client.keys.watch("greeting").stop()
        self.client.watch("/greeting").stop()
        self.client.watch("greeting", recursive=True).stop()
        self.assertRaisesRegex(InvalidArgument, "client.kv.watch", self.client.watch, "greeting")

    def test_a_wrong_password_and_the_new_one_in_a_child(self):
        with private_etcd() as url, self.new_client(url, protocol=3) as root:
            root.auth.add_user("root", "right")
            root.auth.grant_roles("root", "root")
            root.auth.enable()
            self.advises("username= and password=", self.new_client(url, username="root", password="wrong").kv.get, "a")
            source = f"""
import os, warnings, libetcd_client
warnings.simplefilter("ignore", DeprecationWarning)
client = libetcd_client.Client({url!r}, username="root", password="wrong", request_timeout=60)
client.set_credentials("root", "right")
print(client.kv.get("a").count) if os.fork() == 0 else os.wait()
"""
            with program(source) as child:
                self.assertEqual("0\n", child.stdout.read())

    def test_an_unknown_authority_in_an_error_and_in_the_log(self):
        url, certificate = self.tls_server()
        with self.assertLogs("advice", "WARNING") as log, self.new_client(url, logger=logging.getLogger("advice")) as client:
            self.advises("ca_file=", client.kv.get, "a")
            client.start_auto_sync(10)
            until(lambda: "ca_file=" in str(log.output))
        self.says("ca_file=", str(log.output))
        Client(url, ca_file=certificate, cert_file=certificate, key_file=certificate).close()

    def test_no_loop_waits_through_an_unknown_authority(self):
        async def first_of(watch):
            async with AsyncClient(url) as client:
                await asyncio.wait_for(watch(client).changes().__anext__(), WAIT)

        url, _ = self.tls_server()
        for watch in (lambda client: client.kv.watch("a")), (lambda client: client.keys.watch("/a")):
            self.advises("ca_file=", asyncio.run, first_of(watch))
            with self.assertRaises(ClusterError) as raised:
                next(watch(self.new_client(url)).changes(context=Context(timeout=WAIT)))
            self.assertFalse(raised.exception.is_transient)
            with self.assertRaises(ClusterError) as raised:
                list(watch(self.new_client(url)))
            self.assertNotIn("changes()", str(raised.exception))

    def tls_server(self):
        if os.name != "posix":
            self.skipTest("there is no openssl here")
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        key, certificate = Path(folder.name, "key.pem"), Path(folder.name, "certificate.pem")
        request = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
        request += " -addext basicConstraints=CA:FALSE"
        subprocess.run([*request.split(), "-config", os.devnull, "-keyout", key, "-out", certificate], check=True, capture_output=True)
        certificate.write_bytes(certificate.read_bytes() + key.read_bytes())
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)

        def serve():
            with suppress(OSError):
                while connection := listener.accept()[0]:
                    with connection, suppress(OSError):
                        context.wrap_socket(connection, server_side=True).close()

        threading.Thread(target=serve, daemon=True).start()
        return f"https://127.0.0.1:{listener.getsockname()[1]}", certificate
