"""Starts programs, and waits for conditions."""

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO, Any

PROGRAMS = Path(__file__).parent / "programs"
#: Seconds. Only a test that fails waits so long. The programs' leases last longer, so nothing passes because one has expired.
PATIENCE = 60


def until[T](condition: Callable[[], T]) -> T:
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.02)
    return result


def state_of(pid: int) -> str:
    """The letter that `ps` shows. A process that is gone counts as a zombie, since some containers never reap an orphan."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    except (FileNotFoundError, ProcessLookupError):
        return "Z"


class Program:
    def __init__(self, process: subprocess.Popen[bytes], log: IO[bytes]) -> None:
        self.process = process
        self._log = log

    @property
    def output(self) -> str:
        return Path(self._log.name).read_text(errors="replace")

    def finish(self) -> str:
        """Waits for a successful end, and returns the output."""
        assert self.process.wait(PATIENCE) == 0
        return self.output


@contextmanager
def python(*arguments: str, settings: Mapping[str, object] | None = None, **options: Any) -> Iterator[Program]:
    """Runs Python in PROGRAMS. Afterwards none of its processes is left, and pytest has its output for a failure."""
    environment = {**os.environ, "SETTINGS": json.dumps(settings), "PYTHONUNBUFFERED": "1"}
    command = [sys.executable, "-X", "faulthandler", *arguments]
    with tempfile.NamedTemporaryFile("ab") as log:
        process = subprocess.Popen(command, cwd=PROGRAMS, env=environment, stdout=log, stderr=log, start_new_session=True, **options)
        program = Program(process, log)
        try:
            yield program
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGABRT)  # faulthandler shows where each of them hangs
                with suppress(subprocess.TimeoutExpired):
                    process.wait(5)
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            print(program.output)
