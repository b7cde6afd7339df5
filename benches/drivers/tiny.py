"""The tiny round (`make bench TINY=1`): each step and program of a benchmark runs once, with the least time and data.

It shows that the benchmark works. Its figures mean nothing, so they never reach the page, and no speed makes it fail.
"""
import json
import os
from collections.abc import Iterator

IS_ON = bool(os.environ.get("TINY"))
SECONDS = 0.02  # of one measurement
# The last turn lasts for 41 s. A program that ends no call in that time is broken.
MAX_TURNS = 12


def choose[Value](usual: Value, least: Value) -> Value:
    return least if IS_ON else usual


def turns(latest_lines: list[str]) -> Iterator[tuple[float, float]]:
    """Gives ever longer turns, until the line that each program printed last shows a call or an error. The caller updates that list."""
    for number in range(MAX_TURNS):
        yield SECONDS / 4, SECONDS * 2**number
        if all(figures["calls_per_second"] or figures.get("errors") for figures in map(json.loads, latest_lines)):
            return
    raise SystemExit("A program has ended no call in any turn.")
