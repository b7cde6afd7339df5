"""Runs one program at a time, or several in turns, and again when others needed the processors meanwhile."""
import json
import os
import random
import resource
import select
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from typing import Any, TypeVar

import tiny

FOREIGN_LIMIT = 0.12  # of one processor
# The kernel counts processor time in steps of 10 ms. In a shorter run than this, rounding alone would exceed the limit.
MIN_JUDGED_SECONDS = 0.25
ATTEMPTS = 5
MAX_SECONDS = 180  # of one run or turn
PINNED_TO = min(os.sched_getaffinity(0))  # the first one, for client and servers alike

Result = TypeVar("Result")
# It is called after each turn, with the place of the program and its figures so far.
Observer = Callable[[int, dict[str, float]], None]


def busy_seconds():
    """Of all processors together, without idling and waiting for disks."""
    with open("/proc/stat", encoding="utf-8") as stat:
        times = [int(field) for field in stat.readline().split()[1:9]]
    return (sum(times) - times[3] - times[4]) / os.sysconf("SC_CLK_TCK")


class Runner:
    def __init__(self, servers, patience=300, allows_errors=False):
        self.servers, self.allows_errors = servers, allows_errors
        # How many seconds may be spent on waiting for a quieter machine.
        self.patience = tiny.choose(patience, 0)
        self.runs = self.repeated = self.disturbed = 0

    def own_seconds(self):
        own = sum(sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_CHILDREN, resource.RUSAGE_SELF))
        return own + sum(server.processor_seconds() for server in self.servers)

    def pin(self, is_pinned):
        processors = {PINNED_TO} if is_pinned else set(os.sched_getaffinity(0))
        for server in self.servers:
            server.pin(processors)

    def run(self, command, is_pinned=False, beside=None):
        """The JSON that the program prints last. `beside` is started with it, and has to end by itself."""
        if is_pinned:
            command = ["taskset", "-c", str(PINNED_TO), *command]
        (result, companion), foreign = self.undisturbed(lambda: self.run_once(command, beside, is_pinned))
        return result | companion | {"foreign": foreign}

    def run_in_turns(self, commands: list[list[str]], first_warm: float, turns: list[tuple[float, float]],
                     observe: Observer | None = None) -> list[dict[str, float]]:
        """Starts all programs, warms each up, and measures them in turn (benches/programs/c/turns.h), in random order.
        A turn is a pair of seconds: warming up, and measuring. Returns the figures of each program."""
        results, foreign = self.undisturbed(lambda: self.take_turns(commands, [(first_warm, 0), *turns], observe))
        return [result | {"foreign": foreign} for result in results]

    def take_turns(self, commands: list[list[str]], turns: list[tuple[float, float]], observe: Observer | None = None) -> list[dict[str, float]]:
        with ExitStack() as stack:
            pipes: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
            processes = [stack.enter_context(subprocess.Popen([*command, "turns=1"], text=True, **pipes)) for command in commands]
            lines = [""] * len(commands)
            for warm, seconds in tiny.turns(lines) if tiny.IS_ON else turns:
                for place in random.sample(range(len(commands)), len(commands)):
                    print(warm, seconds, file=processes[place].stdin, flush=True)
                    if not select.select([processes[place].stdout], [], [], MAX_SECONDS)[0]:
                        processes[place].kill()
                    lines[place] = processes[place].stdout.readline()
                    if not lines[place]:
                        status, _, errors = self.finish(processes[place])
                        raise SystemExit(f"{' '.join(commands[place])}: exit status {status} during a turn\n{errors}")
                    if observe is not None:
                        observe(place, json.loads(lines[place]))
            endings = map(self.finish, processes)
            return [self.answer_of(command, status, line, errors) for command, line, (status, _, errors) in zip(commands, lines, endings)]

    def undisturbed(self, measure: Callable[[], Result]) -> tuple[Result, float]:
        """Returns the result, and how much of a processor other processes used meanwhile."""
        for attempt in range(ATTEMPTS):
            busy, own, begin = busy_seconds(), self.own_seconds(), time.monotonic()
            result = measure()
            elapsed = time.monotonic() - begin
            foreign = (busy_seconds() - busy - (self.own_seconds() - own)) / max(elapsed, MIN_JUDGED_SECONDS)
            if foreign < FOREIGN_LIMIT or attempt == ATTEMPTS - 1 or self.patience <= 0:
                break
            self.repeated += 1
            self.patience -= 2 + elapsed
            time.sleep(2)
        self.runs += 1
        self.disturbed += foreign >= FOREIGN_LIMIT
        return result, round(max(foreign, 0), 3)

    def run_once(self, command, beside, is_pinned):
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            companion = {}
            if beside is not None:
                time.sleep(0.3)
                beside = ["taskset", "-c", str(PINNED_TO), *beside] if is_pinned else beside
                companion = self.answer_of(beside, *self.finish(subprocess.Popen(
                    beside, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)))
            return self.answer_of(command, *self.finish(process)), companion

    @staticmethod
    def finish(process):
        try:
            output, errors = process.communicate(timeout=MAX_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            output, errors = process.communicate()
        return process.returncode, output, errors

    def answer_of(self, command, status, output, errors):
        if status != 0 or not output.strip():
            raise SystemExit(f"{' '.join(command)}: exit status {status}\n{output}{errors}")
        answer = json.loads(output.strip().splitlines()[-1])
        if answer.get("errors") and not self.allows_errors:
            raise SystemExit(f"{' '.join(command)}: {answer['errors']} wrong answers {errors}")
        if answer.get("errors"):
            print(errors, end="", file=sys.stderr)
        return answer

    def remark(self):
        return {"runs": self.runs, "repeated": self.repeated, "disturbed": self.disturbed}
