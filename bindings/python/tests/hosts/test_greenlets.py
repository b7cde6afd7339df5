"""gevent and eventlet. The checks are in programs/greenlet_checks.py."""

import re

import pytest
from libetcd_client.testing import EtcdSettings

from tests.hosts.support import python


# gunicorn's gevent worker is the one that patches after the import.
@pytest.mark.parametrize(
    ("scheduler", "patched"), [("gevent", "before"), ("gevent", "never"), ("eventlet", "before"), ("eventlet", "after")]
)
def test_greenlets(etcd_settings: EtcdSettings, scheduler: str, patched: str) -> None:
    with python("greenlets.py", scheduler, patched, settings=etcd_settings) as program:
        output = program.finish()
    assert output.endswith("\ndone\n")
    # gevent prints a traceback for the greenlet in which Ctrl-C arrives.
    assert "Traceback" not in re.sub(r"(?s)\nctrl_c_ends_a_wait\n.*?\ninterrupted\n", "", output)
