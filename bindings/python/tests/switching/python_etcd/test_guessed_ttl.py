"""`update` writes no TTL back that the library has guessed."""

from collections.abc import Iterator
from contextlib import closing, contextmanager

import pytest
from libetcd_client.compat import etcd

from tests.relay import Relay
from tests.switching.python_etcd.conftest import Side

HOUR = 3600
# The path /etcdserverpb.Lease/LeaseTimeToLive, in the Huffman code of HTTP/2.
TIME_TO_LIVE = bytes.fromhex("60a924882d9dcb6571af9ca34158ce51a0bbcd49779f39bb97")


@contextmanager
def guessing_client(side: Side) -> Iterator[etcd.Client]:
    """It loses etcd when it asks for a TTL."""
    with closing(Relay(side.address)) as relay:
        relay.break_at(TIME_TO_LIVE, delivers=False, meanwhile=relay.cut)
        yield side.connect(port=relay.port, read_timeout=1)


@pytest.fixture
def guess(v3_side: Side) -> etcd.EtcdResult:
    v3_side.client.write(v3_side.key, "old", ttl=HOUR)
    with guessing_client(v3_side) as client:
        [result] = client.read(v3_side.root, quorum=False).leaves
    assert result._ttl_is_guessed
    result.value = "new"
    return result


def test_a_guess_is_read_again(v3_side: Side, guess: etcd.EtcdResult) -> None:
    written = v3_side.client.update(guess)
    assert written.value == "new"
    assert HOUR - 60 < written.ttl <= HOUR
    with pytest.raises(etcd.EtcdCompareFailed):
        v3_side.client.update(guess)


def test_nothing_is_written_if_the_ttl_stays_unknown(v3_side: Side, guess: etcd.EtcdResult) -> None:
    with guessing_client(v3_side) as client, pytest.raises(etcd.EtcdConnectionFailed):
        client.update(guess)
    assert v3_side.client.read(v3_side.key).modifiedIndex == guess.modifiedIndex


def test_a_ttl_that_the_program_has_set_is_written(v3_side: Side, guess: etcd.EtcdResult) -> None:
    guess.ttl = 50
    assert v3_side.client.update(guess).ttl == 50
