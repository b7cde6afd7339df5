"""Gives each test a mixed cluster for each pair of releases, and compares its members afterwards."""

import pytest
from mixed_cluster import AREAS, MixedCluster
from sending_functions import called, record_calls

PAIRS = [
    pytest.param(("3.4", "3.5"), marks=pytest.mark.slow),
    pytest.param(("3.5.5", "3.5"), marks=pytest.mark.long),
    pytest.param(("3.5", "3.6"), marks=pytest.mark.long),
    pytest.param(("3.6", "3.7"), marks=pytest.mark.long),
]


@pytest.fixture(scope="session", params=PAIRS, ids="+".join)
def pair(request):
    called.clear()
    record_calls()
    return request.param


@pytest.fixture(scope="session")
def sound_clusters(pair):
    """Has at most one, which the tests of a pair pass on to each other."""
    clusters = []
    yield clusters
    for cluster in clusters:
        cluster.close()


@pytest.fixture
def cluster(pair, sound_clusters, tmp_path):
    cluster = sound_clusters.pop() if sound_clusters else MixedCluster(tmp_path, *pair)
    yield cluster
    try:
        cluster.require_agreement()
        for area in AREAS:
            cluster.root.kv.delete(f"{area}/", prefix=True)
    except BaseException:
        cluster.close()
        raise
    sound_clusters.append(cluster)
