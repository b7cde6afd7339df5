"""multiprocessing and os.fork. The cases are in programs/forks.py."""

import pytest
from libetcd_client.testing import EtcdSettings

from tests.hosts.support import python


@pytest.mark.parametrize(
    "case",
    [
        "pool_of_an_unused_client",
        "pool_of_a_used_client",
        "results_and_errors_leave_a_pool",
        "async_client_that_the_parent_uses",
        "inherited_things_are_refused",
        "child_closes_and_drops_everything",
        "child_leaves_with_blocks",
        "child_waits_for_the_lock_of_its_parent",
        "grandchild",
        "fork_while_threads_call",
    ],
)
def test_fork(etcd_settings: EtcdSettings, case: str) -> None:
    # Python warns of every fork in a process with threads.
    with python("-Wignore:This process:DeprecationWarning", "forks.py", case, settings=etcd_settings) as program:
        assert program.finish() == ""
