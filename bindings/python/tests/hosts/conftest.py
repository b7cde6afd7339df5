"""The package under gunicorn, uvicorn, multiprocessing, gevent and eventlet, and its fixtures under pytest.

For these tests, `etcd` in PATH is the usual one, or the version ETCD_TEST_SERVER.
"""

import os
import resource

import pytest

from tests.etcd_programs import answer_of, new_folder_in_path, starts_the_run


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("filterwarnings", "error")
    # A program that hangs is aborted for its traceback.
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    if config.option.dist == "loadfile":
        config.option.dist = "worksteal"  # a few files have most of the work
    if starts_the_run(config):
        version = os.environ.get("ETCD_TEST_SERVER") or "without-v2"
        (new_folder_in_path(config) / "etcd").symlink_to(answer_of("etcd-version", version))


def pytest_xdist_auto_num_workers() -> int:
    """More than there are processors, because the tests mostly wait."""
    return 3
