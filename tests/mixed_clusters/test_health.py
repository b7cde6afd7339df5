"""At a member that serves v2, /health is a quorum read over v2, which etcd 3.6 cannot apply."""

import itertools
import subprocess
from contextlib import ExitStack

import libetcd_client as etcd
import pytest
from long_link import LongLink
from mixed_cluster import TIMEOUT, Members, require_etcd

pytestmark = pytest.mark.long


def health_at(url, protocol, *flags):
    command = ["etcdc", "--endpoints", url, "--protocol", protocol, *flags, "health"]
    ended = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=False)
    return ended.stdout + ended.stderr


@pytest.fixture
def members(tmp_path):
    require_etcd("3.6")
    with Members(tmp_path, "3.5", "--quota-backend-bytes=1000000") as members:
        members.restart(2, "3.6")
        members.restart_with_v2(0, "3.5")
        yield members


def test_etcdc_spares_the_member_on_3_6(members):
    for protocol, url in itertools.product(["auto", "v3"], members.urls):
        assert "3 of 3 members are healthy" in health_at(url, protocol)
    with etcd.Client(members.urls[2], protocol="v3", request_timeout=TIMEOUT) as upgraded:
        assert upgraded.kv.get("/any").count == 0


def test_etcdc_spares_it_from_far_away(members):
    with ExitStack() as stack:
        links = [stack.enter_context(LongLink(url, 0.7)) for url in members.urls]
        members.restart_with(1, "3.5", f"--advertise-client-urls={links[1].url}")
        members.restart_with(2, "3.6", f"--advertise-client-urls={links[2].url}")
        members.restart_with_v2(0, "3.5", f"--advertise-client-urls={links[0].url}")
        assert "no write was tried" in health_at(links[0].url, "auto", "--timeout", "5s")
    with etcd.Client(members.urls[2], protocol="v3", request_timeout=TIMEOUT) as upgraded:
        assert upgraded.kv.get("/any").count == 0


def test_etcdc_still_sees_an_alarm(members):
    with etcd.Client(members.urls[2], protocol="v3", request_timeout=TIMEOUT) as client, pytest.raises(etcd.Error, match="space"):
        client.kv.put("/large", "v" * 1_200_000)
    for protocol in "auto", "v3":
        assert "0 of 3 members are healthy: the alarm NOSPACE is on" in health_at(members.urls[2], protocol)
