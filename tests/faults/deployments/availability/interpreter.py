"""Runs the code on each line of its input, and answers with the traceback or an empty text. Both are JSON strings.

Arguments: PASSWORD ENDPOINT... The code sees the names of this file and those of the package.
"""

import json
import linecache
import sys
import textwrap
import threading
import time
import traceback
import unittest
from concurrent.futures import ThreadPoolExecutor

import libetcd_client

CEILING = 30  # seconds within which everything must happen, even on a busy machine

password, *endpoints = sys.argv[1:]
equal = unittest.TestCase().assertEqual
raises = unittest.TestCase().assertRaises
background = ThreadPoolExecutor(max_workers=1000).submit


def wait_until(condition, seconds=CEILING):
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"waited {seconds} s in vain"
        time.sleep(0.02)


class Loop:
    """Repeats a call on a thread of its own, and keeps its results and errors."""

    def __init__(self, call, *arguments):
        self.results, self.errors = [], []
        threading.Thread(target=self._repeat, args=(call, arguments), daemon=True).start()

    def _repeat(self, call, arguments):
        while True:
            try:
                self.results.append(call(*arguments))
            except libetcd_client.Error as error:
                self.errors.append(f"{call.__name__}: {error}")
            time.sleep(0.02)

    def wait_for_success(self):
        """Waits for two results, because the first may be of a call that began earlier."""
        count = len(self.results)
        wait_until(lambda: len(self.results) >= count + 2)


def main():
    names = vars(libetcd_client) | globals()
    for number, line in enumerate(sys.stdin, 1):
        name, code = f"step {number}", textwrap.dedent(json.loads(line))
        linecache.cache[name] = (len(code), None, code.splitlines(keepends=True), name)  # for the lines of a traceback
        failure = ""
        try:
            exec(compile(code, name, "exec", optimize=0), names)  # noqa: S102 - the code is that of the tests
        except Exception:  # noqa: BLE001 - the test reports it
            failure = traceback.format_exc()
        print(json.dumps(failure), flush=True)


if __name__ == "__main__":
    main()
