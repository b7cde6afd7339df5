"""The fixtures, in a user's project."""

import re
import shutil
from pathlib import Path

import pytest

from tests.hosts.support import PATIENCE, PROGRAMS, python

GUIDE = Path(__file__).parents[4] / "docs/guide/testing.md"
CONFTEST = """
from libetcd_client.testing import EtcdServer

pytest_plugins = ["libetcd_client.testing"]
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "conftest.py").write_text(CONFTEST)
    example = re.search(r"## Python\n.*?```python\n(.*?)```", GUIDE.read_text(), re.DOTALL)
    (tmp_path / "test_readme.py").write_text(example[1])
    shutil.copy(PROGRAMS / "users_tests.py", tmp_path / "test_users.py")
    return tmp_path


def test_a_users_tests_pass(project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ETCDCTL_CACERT", str(project / "missing.pem"))
    temporary = project / "temporary"
    temporary.mkdir()
    monkeypatch.setenv("TMPDIR", str(temporary))
    with python("-m", "pytest", "-Werror", str(project)) as program:
        assert " 12 passed in " in program.finish()
    assert not any(temporary.iterdir())


def test_without_an_etcd_only_the_tests_that_need_it_fail(project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", str(project))
    with python("-m", "pytest", str(project)) as program:
        assert program.process.wait(PATIENCE) == 1
        assert " 1 passed, 11 errors in " in program.output
        assert "apt install etcd-server" in program.output
        assert "FileNotFoundError" not in program.output
