import os
import unittest
from unittest import mock

import libetcd_client
from libetcd_client import Client


class Config(unittest.TestCase):
    def test_every_setting_is_taken(self):
        Client(
            ["http://127.0.0.1:1", "http://127.0.0.1:2"],
            username="root",
            password="secret",
            request_timeout=1.5,
            connect_timeout=0.5,
            max_mirror_age=60,
            quorum_reads=True,
            server_name="etcd.example.com",
            v3_root="/team",
        ).close()

    def test_an_endpoint_may_leave_the_scheme_out(self):
        Client("localhost:2379").close()

    def test_a_setting_that_is_wrong_is_named(self):
        for name, settings in {
            "/not/there.pem": {"ca_file": "/not/there.pem"},
            "/no/cert.pem": {"cert_file": "/no/cert.pem", "key_file": "/no/key.pem"},
            "'ftp://localhost': the scheme must be": {"endpoints": "ftp://localhost"},
            "commas between": {"endpoints": ["http://a:1", "http://a:1;http://b:1"]},
            "max_mirror_age": {"max_mirror_age": 4.999},
            "connect_timeout": {"connect_timeout": -1},
            "v3 root: root: '/../above' climbs out": {"v3_root": "/../above"},
            "client certificate: cert_path: ": {"cert_file": "-----BEGIN CERTIFICATE-----"},
        }.items():
            with self.assertRaises(libetcd_client.Error) as raised:
                Client(**settings)
            self.assertIn(name, str(raised.exception))

    def test_a_missing_or_cut_value_is_refused(self):
        for words, settings in [
            ("ca_file: is empty", {"endpoints": "https://127.0.0.1:1", "ca_file": ""}),
            ("password: has no user name", {"password": "secret"}),
            ("password: has no user name", {"username": "", "password": "secret"}),
            ("has a comment", {"endpoints": ["http://a:1 # rack 1", "http://b:1"]}),
        ]:
            with self.assertRaisesRegex(libetcd_client.InvalidArgument, words):
                Client(**settings)

    def test_an_empty_name_takes_no_password_from_the_environment(self):
        with mock.patch.dict(os.environ, ETCDCTL_USER="ann", ETCDCTL_PASSWORD="secret"), Client.from_env(username="") as client:
            self.assertNotIn("username", client.describe_settings())

    def test_a_password_in_a_url_that_is_refused_does_not_show(self):
        for url in "http://bob:correct-horse", "ftp://bob:correct-horse@127.0.0.1:1":
            with self.assertRaises(libetcd_client.InvalidArgument) as raised:
                Client(["http://127.0.0.1:1", url])
            self.assertNotIn("horse", str(raised.exception))


if __name__ == "__main__":
    unittest.main()
