"""The same tests on the layers of libetcd_client.compat and on their originals from PyPI, also side by side on one etcd.

For these tests, `etcd` in PATH is the newest etcd, or the version ETCD_TEST_SERVER, and `etcd-with-v2` also serves the v2 API.
"""

import os
import shlex

import pytest

from tests.etcd_programs import answer_of, new_folder_in_path, starts_the_run


def pytest_configure(config: pytest.Config) -> None:
    # The tests import the originals beside the layers on purpose.
    config.addinivalue_line("filterwarnings", "ignore:the original etcd3? is imported beside:RuntimeWarning")
    if starts_the_run(config):
        version = os.environ.get("ETCD_TEST_SERVER") or answer_of("newest-etcd")
        etcd, with_v2 = answer_of("etcd-version", version), answer_of("etcd-version", "with-v2")
        folder = new_folder_in_path(config)
        (folder / "etcd").symlink_to(etcd)
        (folder / "etcd-with-v2").write_text(f'#!/bin/sh\nETCD_ENABLE_V2=true exec {shlex.quote(with_v2)} "$@"\n')
        (folder / "etcd-with-v2").chmod(0o755)


def pytest_xdist_auto_num_workers() -> int:
    """More than there are processors, because the tests mostly wait."""
    return 3
