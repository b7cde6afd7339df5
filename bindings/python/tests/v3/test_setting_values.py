"""What each setting makes of an empty text, the words for true and false, a number and its default."""

from __future__ import annotations

import os
import pickle
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from libetcd_client import Client, Error, InvalidArgument
from libetcd_client.compat import etcd3

LINES = (Path(__file__).parents[3] / "settings.tsv").read_text(encoding="utf-8").splitlines()
ROWS = {row[0]: (row[1], dict(case.split("|") for case in row[5:])) for row in (line.split("\t") for line in LINES if line[0] != "#")}
TEXT_ROWS = [name for name, (kind, _) in ROWS.items() if kind not in ("Flag", "Choice", "List", "Duration", "Integer")]
URL = "http://127.0.0.1:1"


def described(**settings: Any) -> list[str]:
    with Client(**settings) as client:
        return client.describe_settings().splitlines()


def check(name: str, value: object, expected: str) -> None:
    others = {"endpoints": URL, **({"username": "app"} if name == "password" else {})}
    if expected.startswith("!"):
        with pytest.raises((Error, TypeError)) as raised:
            described(**others | {name: value})
        assert expected[1:] in str(raised.value)
        return
    lines = described(**others | {name: value})
    assert lines == described(**others) if expected == "-" else expected in lines
    again = dict(line.split(" = ", 1) for line in lines)
    if "***" in "".join(lines):
        with pytest.raises(InvalidArgument, match="in place of a secret"):
            described(**again)
    else:
        assert described(**again) == lines


@pytest.mark.parametrize("name", ROWS)
def test_text_is_read_as_by_the_library(name: str) -> None:
    kind, cases = ROWS[name]
    for text, expected in cases.items():
        # A flag is read as the flags of calls are. An empty text is false, unless that would make reads stale.
        if kind == "Flag" and text == "7":
            check(name, text, "!True or False")
        elif name == "key_pem" and expected.startswith("!"):
            check(name, text, "!belongs to a certificate")
        else:
            check(name, text, cases["false"] if kind == "Flag" and name != "quorum_reads" and not text else expected)


@pytest.mark.parametrize("name", TEXT_ROWS)
def test_a_boolean_or_a_number_for_text(name: str) -> None:
    kind, cases = ROWS[name]
    is_optional = cases["false"] in ("-", "proxy = none")
    check(name, False, cases["false"] if is_optional else "!put it in quotes")
    if name != "key_pem":
        check(name, True, "!; give " if is_optional else "!put it in quotes")
        check(name, 7, "!put it in quotes" if kind in ("Secret", "Path", "Pem") else cases["7"])


def test_a_secret_that_is_a_number_is_a_type_error_that_does_not_show_it() -> None:
    with pytest.raises(TypeError, match=r"^password: has to be a str, not int; put it in quotes$"):
        described(username="app", password=20240917)


def test_encoded_values_are_read_back() -> None:
    check("namespace", b" a\n\xff", "namespace.encoded = %20a%0A%FF")
    check("username", '"bob"', "username.encoded = %22bob%22")
    assert {"username.encoded = %20bob", "password = ***"} <= set(described(**{"password": "p", "username.encoded": "%20bob"}))
    check("proxy.login", "***", "!write that into the URL")
    check("namespace.other", "a", "!unexpected keyword")
    check("cacert", "a", "!the nearest is 'ca_file'")


def test_false_hides_the_variable_of_a_certificate() -> None:
    variables = mock.patch.dict(os.environ, ETCDCTL_CERT="missing.pem", ETCDCTL_KEY="missing.key")
    with variables, Client.from_env(URL, cert_file=False, key_file="none") as client:
        assert "cert_file" not in client.describe_settings()


def test_a_bad_duration_has_a_public_class() -> None:
    with pytest.raises(InvalidArgument) as raised:
        described(request_timeout="soon")
    assert isinstance(pickle.loads(pickle.dumps(raised.value)), TypeError)
    assert raised.typename == "InvalidNumber"


def test_the_layer_for_python_etcd3_refuses_an_empty_file(tmp_path: Path) -> None:
    (tmp_path / "ca.pem").touch()
    with pytest.raises(InvalidArgument, match="its file is empty"):
        etcd3.client("127.0.0.1", 1, ca_cert=tmp_path / "ca.pem")
