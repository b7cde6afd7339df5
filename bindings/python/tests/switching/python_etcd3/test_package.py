"""The names of the package, and what needs a process of its own."""

import importlib
import inspect
import subprocess
import sys
import textwrap

import pytest

from .outcomes import outcome
from .packages import layer, original
from .servers import PATIENCE


def run(program, *arguments):
    command = [sys.executable, "-c", textwrap.dedent(program), *arguments]
    result = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert (result.returncode, result.stderr) == (0, "")
    return result.stdout.split()


def parameters(function):
    return [(one.name, one.default) for one in inspect.signature(function).parameters.values() if one.kind is one.POSITIONAL_OR_KEYWORD]


@pytest.mark.parametrize("name", ["client", "events", "exceptions", "leases", "locks", "members", "transactions", "utils", "watch"])
def test_every_public_name_takes_the_same_arguments(name):
    old, new = (importlib.import_module(f"{package.__name__}.{name}") for package in (original, layer))
    for title, thing in vars(old).items():
        if title.startswith("_") or getattr(thing, "__module__", None) != old.__name__:
            continue
        if inspect.isfunction(thing):
            assert parameters(getattr(new, title)) == parameters(thing), title
            continue
        for member, value in vars(thing).items():
            # The first takes a gRPC stub, and each object hides the second with an attribute.
            if f"{title}.{member}" in ("Watcher.__init__", "Watch.iterator") or (member.startswith("_") and member != "__init__"):
                continue
            counterpart = getattr(getattr(new, title), member)
            if inspect.isfunction(value) and title != "Transactions":
                assert parameters(counterpart) == parameters(value), (title, member)


@pytest.mark.parametrize("path", ["rpc_pb2.Compare", "rpc_pb2.RangeRequest", "rpc_pb2.WatchCreateRequest", "kv_pb2.Event"])
def test_the_constants_are_etcds(path):
    module, name = path.split(".")
    old, new = (getattr(importlib.import_module(f"{package.__name__}.etcdrpc.{module}"), name) for package in (original, layer))
    for enumeration in old.DESCRIPTOR.enum_types:
        for constant, number in getattr(old, enumeration.name).items():
            assert getattr(new, constant) == getattr(new, enumeration.name).Value(constant) == number
            assert getattr(new, enumeration.name).Name(number) == constant


def test_utils(etcd3):
    utils = etcd3.utils
    assert (utils.to_bytes("é"), utils.increment_last_byte(b"a/")) == (b"\xc3\xa9", b"a0")
    assert [utils.lease_to_id(lease) for lease in (None, 5, "6", etcd3.Lease(7, 60))] == [0, 5, 6, 7]


def test_difference_there_are_no_objects_of_grpc(client, etcd3, either):
    for owner, name in (client, "kvstub"), (client, "channel"), (client, "metadata"), (etcd3.etcdrpc, "KVStub"):
        assert hasattr(owner, name) is either(original=True, layer=False)
    assert outcome(lambda: client.get_response("a").SerializeToString() != b"") == either(original=True, layer="AttributeError")


def test_a_missing_stub_says_why(layer_client):
    with pytest.raises(AttributeError, match="client.native"):
        _ = layer_client.kvstub


def test_it_works_without_grpc_and_protobuf(etcd_url):
    program = """
        import sys
        sys.modules.update(grpc=None, google=None)
        from libetcd_client.compat import etcd3
        try:
            etcd3.client(sys.argv[1]).revoke_lease(46)
        except etcd3.exceptions.RpcError as error:
            print(error.code(), *error.code().value)
    """
    assert run(program, etcd_url) == ["StatusCode.NOT_FOUND", "5", "not", "found"]


def test_under_its_old_name_client_stays_the_function(etcd_url):
    program = """
        import sys
        from libetcd_client.compat import install
        install("etcd3")
        import etcd3.exceptions
        from etcd3.client import Etcd3Client
        from etcd3.etcdrpc.kv_pb2 import KeyValue
        client = etcd3.client(sys.argv[1])
        print(type(client) is Etcd3Client, type(client.put("a", "1").prev_kv) is KeyValue, "grpc" in sys.modules)
    """
    assert run(program, etcd_url) == ["True", "True", "False"]


def test_a_child_uses_the_client_and_leaves_the_parents_watches_alone(etcd_url):
    program = """
        import os, queue, signal, sys, threading, warnings
        from libetcd_client.compat import etcd3
        warnings.simplefilter("ignore", DeprecationWarning)  # of a fork with threads
        client, values, forked = etcd3.client(sys.argv[1]), queue.Queue(), threading.Event()
        watch_id = client.add_watch_callback("k", lambda response: values.put(response.events[0].value) or forked.wait())
        events, cancel = client.watch("k")
        client.put("k", "parent")
        values.get()  # so the fork comes while a callback runs
        if (child := os.fork()) == 0:
            signal.alarm(int(sys.argv[2]))  # a child that hangs is not to outlive the test
            seen = queue.Queue()
            client.add_watch_callback("k", seen.put)
            with client.lock("job"):
                client.put("k", "child")
            print(seen.get().events[0].value.decode())
            try:
                next(events)
            except etcd3.Etcd3Exception as error:
                print("fork" in str(error))
            cancel()
            client.cancel_watch(watch_id)
            client.close()
            sys.exit()
        forked.set()
        assert os.waitpid(child, 0)[1] == 0
        print(values.get().decode(), next(events).value.decode(), next(events).value.decode())
    """
    assert run(program, etcd_url, str(PATIENCE // 2)) == ["child", "True", "child", "parent", "child"]
