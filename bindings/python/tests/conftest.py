"""The three groups of tests: those of the package itself, hosts/ and switching/. Each runs in a pytest of its own."""

import os
import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.v3.support import private_etcd

TESTS = Path(__file__).resolve().parent
TIERS = "quick", "slow", "long"


def groups_of(config: pytest.Config) -> set[str]:
    paths = [(config.invocation_params.dir / argument.partition("::")[0]).resolve() for argument in config.args]
    return {next((name for name in ("hosts", "switching") if path.is_relative_to(TESTS / name)), "package") for path in paths}


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    if len(groups_of(config)) > 1:
        raise pytest.UsageError("tests, tests/hosts and tests/switching need different servers and settings; run one at a time")
    # The programs that the tests start import the package of this tree too.
    os.environ["PYTHONPATH"] = str(TESTS.parent)


def pytest_xdist_auto_num_workers() -> int:
    """The package's own tests count threads and descriptors, of which a worker has its own."""
    return 0


def pytest_itemcollected(item: pytest.Item) -> None:
    if not any(item.get_closest_marker(tier) for tier in TIERS):
        item.add_marker("slow")


@pytest.fixture(scope="session", autouse=True)
def _cluster(pytestconfig: pytest.Config) -> Iterator[None]:
    """The package's own tests share the cluster of ETCD_ENDPOINTS, or else a private etcd."""
    if os.environ.get("ETCD_ENDPOINTS") or groups_of(pytestconfig) != {"package"}:
        yield
        return
    with private_etcd() as url, pytest.MonkeyPatch.context() as patch:
        # These belong to the user's own cluster, and some would lead a test there.
        for name in [name for name in os.environ if name.startswith("ETCDCTL_") or name in ("ETCD_USER", "ETCD_PASSWORD")]:
            patch.delenv(name)
        patch.setenv("ETCD_ENDPOINTS", url)
        yield


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Prints what passed tests have skipped, and how to repeat the failed ones."""
    for report in terminalreporter.getreports("passed"):
        for line in (report.capstdout + report.capstderr).splitlines():
            if "SKIPPED" in line:
                terminalreporter.line(line)
    if part := os.environ.get("ETCD_TEST_PART"):
        for name in sorted({report.nodeid for kind in ("failed", "error") for report in terminalreporter.getreports(kind)}):
            terminalreporter.line(f"Repeat it: make {part} ETCD_TEST_ONLY={shlex.quote(name)}")
