"""Every setting reaches the library, and Python's types become its text. The library's own tests have the rules for that text."""

import asyncio
import configparser
import os
import subprocess
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from libetcd_client import AsyncClient, Client, Context, DeadlineExceeded, InvalidArgument, setting_names

from tests.cluster import SilentServer

LINES = (Path(__file__).parents[3] / "settings.tsv").read_text(encoding="utf-8").splitlines()
ROWS = [line.split("\t") for line in LINES if not line.startswith("#")]


@pytest.fixture(scope="module")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    """The value of each setting that is a file or a PEM text."""
    folder = tmp_path_factory.mktemp("certificate")
    files = {"ca": folder / "cert.pem", "cert": folder / "cert.pem", "key": folder / "key.pem"}
    request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test"]
    subprocess.run(["openssl", *request, "-out", files["cert"], "-keyout", files["key"]], check=True, capture_output=True)
    return {f"{name}_file": file for name, file in files.items()} | {f"{name}_pem": file.read_bytes() for name, file in files.items()}


@pytest.fixture
def environment(monkeypatch: pytest.MonkeyPatch) -> pytest.MonkeyPatch:
    """It has none of the user's variables for etcdctl."""
    for name in [name for name in os.environ if name.startswith("ETCDCTL_")]:
        monkeypatch.delenv(name)
    return monkeypatch


def described(**settings: Any) -> list[str]:
    with Client(**settings) as client:
        return client.describe_settings().splitlines()


def test_the_names_are_those_of_the_table() -> None:
    assert setting_names() == tuple(row[0] for row in ROWS)


@pytest.mark.parametrize(("name", "kind", "good", "bad", "line"), ROWS, ids=[row[0] for row in ROWS])
def test_a_good_value_is_taken_and_a_bad_one_refused(
    certificate: dict[str, Any], name: str, kind: str, good: str, bad: str, line: str
) -> None:
    pair = ("cert_pem", "key_pem") if kind == "Pem" else ("cert_file", "key_file")
    others = {half: certificate[half] for half in pair} | {"username": "app"}
    lines = described(**others | {name: certificate.get(name, good)})
    if line != "-":
        assert line in lines
    with pytest.raises(InvalidArgument, match=name.removesuffix("_pem")):
        described(**others | {name: {"NUL": "a\0b", "LONG": "x" * 70000}.get(bad, bad)})


@pytest.mark.parametrize(
    ("name", "value", "text"),
    [
        ("endpoints", ["http://127.0.0.1:1", "http://127.0.0.1:2"], "http://127.0.0.1:1,http://127.0.0.1:2"),
        ("resend_sets", True, "true"),
        ("batch_reads", 0, "false"),
        ("quorum_reads", None, ""),
        ("quorum_reads", b"", ""),
        ("request_timeout", 1.5, "1500ms"),
        ("Request-Timeout", timedelta(minutes=1), "60s"),
        ("max_redirects", 3, "3"),
        ("protocol", 3.0, "v3"),
        ("headers", {"x-tenant": 7}, "x-tenant: 7"),
        ("username", 7, "7"),
        ("namespace", 7, "7"),
        ("namespace", b"a\xff", "a\udcff"),
        ("receipts", False, ""),
        ("proxy", False, "none"),
    ],
)
def test_a_value_means_the_same_as_its_text(name: str, value: object, text: str) -> None:
    assert described(**{name: value}) == described(**{name: text})


@pytest.mark.parametrize(
    ("name", "value", "error", "words"),
    [
        ("password", 20240917, TypeError, "^password: has to be a str, not int; put it in quotes$"),
        ("namespace", False, TypeError, "^namespace: .*; put it in quotes$"),
        ("proxy", True, TypeError, "^proxy: .*; give a URL"),
        ("ca_file", False, TypeError, "^ca_file: .*; leave it out"),
        ("request_timout", 3, TypeError, "'request_timout'; the nearest is 'request_timeout'$"),
        ("colour", None, TypeError, "'colour'; setting_names"),
        ("connect_timeout", -1, InvalidArgument, "^connect_timeout: "),
        ("max_redirects", 2**32, InvalidArgument, "^max_redirects: "),
        ("protocol", 4, InvalidArgument, "^protocol: "),
        ("password", "\ud800", InvalidArgument, "^password: has a lone surrogate"),
    ],
)
def test_a_value_without_a_certain_text_is_refused(name: str, value: object, error: type[Exception], words: str) -> None:
    with pytest.raises(error, match=words):
        described(**{name: value})


def test_a_string_reaches_the_library_as_it_is() -> None:
    assert "namespace.encoded = %20%27a%27%0D" in described(namespace=" 'a'\r")
    assert "namespace.encoded = %20a" in described(**{"namespace.encoded": "%20a"})
    for name, text in ("resend_sets", " false"), ("request_timeout", "3"), ("Protocol", '"v3"'):
        with pytest.raises(InvalidArgument, match=f"^{name.lower()}: "):
            described(**{name: text})


def test_a_section_of_an_ini_file_is_the_settings() -> None:
    parser = configparser.ConfigParser()
    parser.read_string("[etcd]\nendpoints = 127.0.0.1:1,127.0.0.1:2\nRequest-Timeout = 1m\nresend_sets = Yes\n")
    expected = {"endpoints = http://127.0.0.1:1,http://127.0.0.1:2", "request_timeout = 60s", "resend_sets = true"}
    assert expected <= set(described(**parser["etcd"]))


@pytest.mark.parametrize("kind", [Client, AsyncClient])
def test_the_environment_fills_what_the_arguments_leave_open(environment: pytest.MonkeyPatch, kind: type[Client | AsyncClient]) -> None:
    environment.setenv("ETCDCTL_ENDPOINTS", "http://127.0.0.1:1")
    environment.setenv("ETCDCTL_COMMAND_TIMEOUT", "7s")
    environment.setenv("ETCDCTL_PASSWORD", "secret")
    for arguments, expected in (
        ({"endpoints": None, "request_timeout": None}, {"endpoints = http://127.0.0.1:1", "request_timeout = 7s", "password = ***"}),
        ({"endpoints": "http://127.0.0.1:2", "request_timeout": 8}, {"endpoints = http://127.0.0.1:2", "request_timeout = 8s"}),
    ):
        client = kind.from_env(username="ann", **arguments)
        lines = client.describe_settings().splitlines()
        if isinstance(client, AsyncClient):
            asyncio.run(client.close())
        else:
            client.close()
        assert expected <= set(lines)


def test_the_command_timeout_holds_for_every_kind_of_call(environment: pytest.MonkeyPatch) -> None:
    environment.setenv("ETCDCTL_COMMAND_TIMEOUT", "20ms")
    with SilentServer() as server, Client.from_env(server.url) as client:
        for call in lambda: client.kv.get("a"), client.leases.list, client.mirror("a").__enter__:
            with Context(timeout=4) as early:
                with pytest.raises(DeadlineExceeded):
                    call()
                assert early.error is None
