"""Puts etcds into PATH, for the groups whose tests start their own servers."""

import os
import subprocess
import tempfile
from pathlib import Path

import pytest

SCRIPTS = Path(__file__).resolve().parents[3] / "scripts"


def starts_the_run(config: pytest.Config) -> bool:
    """A worker inherits PATH, and a list of the tests needs no etcd."""
    return not hasattr(config, "workerinput") and not config.option.collectonly


def answer_of(script: str, *arguments: str) -> str:
    result = subprocess.run([SCRIPTS / script, *arguments], stdout=subprocess.PIPE, text=True, check=False)
    if result.returncode:
        raise pytest.UsageError(f"scripts/{script} found no etcd for these tests")
    return result.stdout.removesuffix("\n")


def new_folder_in_path(config: pytest.Config) -> Path:
    folder = tempfile.TemporaryDirectory(prefix="etcd-programs.")
    config.add_cleanup(folder.cleanup)
    os.environ["PATH"] = folder.name + os.pathsep + os.environ["PATH"]
    return Path(folder.name)
