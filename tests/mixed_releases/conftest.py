"""Loads the library of the last release beside today's, each with its own Python package, and gives each a client of one etcd."""

import importlib.util
import os
import subprocess
import sys
import uuid
from pathlib import Path

import libetcd_client
import pytest

RELEASE = (Path(__file__).parents[2] / "packaging/releases").read_text().split()[0]


def pytest_collection_modifyitems(items):
    for item in items:
        item.add_marker(pytest.mark.long)


def import_package(folder):
    spec = importlib.util.spec_from_file_location("released_client", folder / "__init__.py")
    package = importlib.util.module_from_spec(spec)
    sys.modules[spec.name] = package
    with pytest.MonkeyPatch.context() as patch:
        # The package would prefer this library to the one inside it.
        patch.delenv("ETCD_CLIENT_LIBRARY", raising=False)
        spec.loader.exec_module(package)
    return package


@pytest.fixture(scope="session")
def released_package():
    built = subprocess.run([Path(__file__).with_name("build")], capture_output=True, text=True, check=False)
    if built.returncode == 3:
        pytest.skip(built.stderr.strip())
    assert built.returncode == 0, built.stderr
    package = import_package(Path(built.stdout.strip()))
    assert package.library_version() == RELEASE
    assert libetcd_client.library_version() != RELEASE
    return package


@pytest.fixture
def root():
    """Each test has a tree of its own, whose flat keys begin with this."""
    return f"/{uuid.uuid4()}"


def connect(package, root):
    return package.Client(os.environ["ETCD_ENDPOINTS"], protocol="v3", v3_root=root, request_timeout=30)


@pytest.fixture
def released(released_package, root):
    with connect(released_package, root) as client:
        yield client


@pytest.fixture
def today(root):
    with connect(libetcd_client, root) as client:
        yield client


@pytest.fixture(params=["released", "today"])
def one(request):
    """A test that takes `one` and `other` runs in both directions."""
    return request.getfixturevalue(request.param)


@pytest.fixture
def other(one, released, today):
    return today if one is released else released


@pytest.fixture
def refusal_code(released_package):
    """Makes a call that has to be refused. Each package has its own class for that error."""

    def code_of(call, *arguments, **options):
        with pytest.raises((released_package.ApiError, libetcd_client.ApiError)) as refusal:
            call(*arguments, **options)
        return refusal.value.code

    return code_of


@pytest.fixture
def lease_of(today, root):
    return lambda key: today.kv.get(root + key).kvs[0].lease


@pytest.fixture
def expect_events(released, today):
    """Checks the action, key and value of the next events at a watcher of each library, and that no other event follows them."""
    start = today.keys.get("/").index
    watchers = {
        "released": released.keys.watch("/", recursive=True, after_index=start),
        "today": today.keys.watch("/", recursive=True, after_index=start),
    }

    def expect_next(expected):
        for name, watcher in watchers.items():
            event = watcher.next(timeout=30)
            assert (event.action, event.node.key, event.node.value) == expected, f"at the watcher '{name}'"

    def expect(*events):
        for event in events:
            expect_next(event)
        end = f"/end-{uuid.uuid4()}"
        today.keys.set(end, "")
        expect_next(("create", end, ""))

    yield expect
    for watcher in watchers.values():
        watcher.stop()
