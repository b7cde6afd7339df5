"""Scans and mirrors have all keys, also above the 10,000 from which a scan chooses the ends of its ranges."""

import pytest

PODS = "/registry/pods/"


@pytest.fixture(scope="session")
def pods(kine):
    """12,000 keys in their order: half of them in folders, as Kubernetes has them, and half side by side."""
    names = [f"space-{number % 30}/pod-{number}" for number in range(6000)] + [f"plain-{number:05}" for number in range(6000)]
    pods = {PODS + name: name for name in sorted(names)}
    kine.fill(pods)
    return pods


@pytest.fixture
def client(kine):
    # SQLite is built without optimisation, and goes through the whole range for each page.
    with kine.client(request_timeout=60) as client:
        yield client


def items_of(pages):
    return [(kv.key, kv.value) for page in pages for kv in page]


@pytest.mark.parametrize("page_size", [0, 1000])
def test_a_large_scan_has_all_keys(client, pods, page_size):
    assert items_of(client.kv.scan(PODS, prefix=True, page_size=page_size)) == list(pods.items())


def test_a_large_scan_after_a_key(client, pods):
    assert items_of(client.kv.scan(PODS, prefix=True, after_key=list(pods)[499])) == list(pods.items())[500:]


def test_a_scan_of_one_folder(client, pods):
    folder = PODS + "space-7/"
    assert items_of(client.kv.scan(folder, prefix=True)) == [item for item in pods.items() if item[0].startswith(folder)]


def test_a_large_mirror_has_all_keys_and_follows(client, pods):
    with client.mirror(PODS, decode=True) as mirror:
        assert mirror.copy() == pods
        created = client.kv.put(PODS + "new", "1", prev_revision=0).revision
        try:
            mirror.wait(created, timeout=30)
            assert mirror.copy() == {**pods, PODS + "new": "1"}
        finally:
            client.kv.delete(PODS + "new", prev_revision=created)


@pytest.mark.parametrize("page_size", [1, 7, 40])
def test_small_pages(client, prefix, keys, page_size):
    pages = list(client.kv.scan(prefix, prefix=True, page_size=page_size))
    assert items_of(pages) == list(keys.items())
    assert max(map(len, pages)) <= page_size


@pytest.mark.parametrize("position", [0, 17, 39])
def test_small_pages_after_a_key(client, prefix, keys, position):
    pages = client.kv.scan(prefix, prefix=True, page_size=3, after_key=list(keys)[position])
    assert items_of(pages) == list(keys.items())[position + 1 :]


def test_a_scan_shows_one_revision(client, prefix, keys):
    scan = client.kv.scan(prefix, prefix=True, page_size=5)
    first = next(scan)
    client.kv.put(prefix + "99", "late", prev_revision=0)
    assert items_of([first, *scan]) == list(keys.items())


def test_a_scan_of_nothing(client, prefix):
    assert items_of(client.kv.scan(prefix, prefix=True)) == []
