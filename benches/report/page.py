#!/usr/bin/env python3
"""The tables that the benchmarks print, and the parts of docs/performance.md that they write in `make figures`.

Run as a program, it begins a measurement: it empties all parts, and writes the one that names the machine and the commit.
"""
import json
import math
import os
import re
import shutil
import statistics
import sys
from collections.abc import Callable
from typing import Any

sys.dont_write_bytecode = True
sys.path.append(f"{os.path.dirname(__file__)}/../drivers")

import building  # noqa: E402
import machine  # noqa: E402
import tiny  # noqa: E402
from running import FOREIGN_LIMIT  # noqa: E402

PAGE = building.REPOSITORY / "docs/performance.md"
# `make figures` sets this for all benchmarks, so that the whole page is from one commit.
WRITES = "ETCD_WRITE_FIGURES" in os.environ and not tiny.IS_ON
# A tiny round composes its parts of the page too, and only prints them.
COMPOSES = WRITES or tiny.IS_ON
DATA = PAGE.with_name("performance-data") if WRITES else building.PROGRAMS / tiny.choose("data", "tiny-data")
END = "<!-- end of figures -->"
TOGETHER = "Unless a table names another, the figures are from commit"
APART = "Unlike the rest of the page, this is from commit"
NAMES = {
    "raw_socket": "raw socket",
    "libcurl": "libcurl + json-c",
    "go": "Go",
    "go_wide": "Go, tuned",
    "etcd_client": "libetcd_client",
    "etcd_client_hyper": "with hyper",
    "etcd_client_older": "older library",
    "etcd_client_polling": "its polling watch",
    "etcd_client_async": "its futures",
}
BASE = "go"
# A column's head, a program, and the one that it is compared with.
COMPARISONS = [
    ("default to Go", "etcd_client", "go"),
    ("`v2_transport=hyper` to libcurl + json-c", "etcd_client_hyper", "libcurl"),
    ("default to the older library", "etcd_client", "etcd_client_older"),
    ("`v2_transport=hyper` to the older library", "etcd_client_hyper", "etcd_client_older"),
]


def place_of(name):
    return list(NAMES).index(name)


class Data:
    """The cells of one subject."""

    def __init__(self, subject):
        content = json.loads((DATA / f"{subject}.json").read_text(encoding="utf-8"))
        self.cells = content.pop("cells")
        self.head = content

    def groups(self, *names):
        """The values that these columns have together, in the order of the cells."""
        return list(dict.fromkeys(tuple(cell[name] for name in names) for cell in self.cells))

    def find(self, **wanted):
        return [cell for cell in self.cells if all(cell[name] == value for name, value in wanted.items())]

    def programs(self, **wanted):
        return sorted({cell["program"] for cell in self.find(**wanted)}, key=place_of)


def save(subject: str, head: dict[str, Any], cells: list[dict[str, Any]]) -> None:
    """One line for each cell, so that a difference can be read."""
    DATA.mkdir(parents=True, exist_ok=True)
    lines = ",\n".join(json.dumps(cell) for cell in cells)
    (DATA / f"{subject}.json").write_text(f'{json.dumps(head)[:-1]}, "cells": [\n{lines}\n]}}\n', encoding="utf-8")


def median(cell, column):
    return statistics.median(cell[column])


def ratio(cell, base, column):
    """(median, lowest, highest) of what came of the same repeat."""
    pairs = [mine / other for mine, other in zip(cell[column], base[column]) if other]
    return (statistics.median(pairs), min(pairs), max(pairs)) if pairs else (1, 1, 1)


def spread(cell, column):
    return median(cell, column), min(cell[column]), max(cell[column])


def short(number):
    if number >= 100000:
        return f"{number / 1000:.0f}k"
    if number >= 10000:
        return f"{number / 1000:.1f}k"
    return f"{number:.0f}" if number >= 100 else f"{number:.3g}"


def table(heads: list[str], rows: list[list[str]]) -> list[str]:
    return ["| " + " | ".join(heads) + " |", "|" + "---|" * len(heads), *("| " + " | ".join(row) + " |" for row in rows), ""]


def by_program(data, words_of, label_of, **wanted):
    """A table with a row for each cell and a column for each program."""
    programs = data.programs(**wanted)
    rows = []
    for workload, at_once in dict.fromkeys((cell["workload"], cell["at_once"]) for cell in data.find(**wanted)):
        found = {cell["program"]: cell for cell in data.find(workload=workload, at_once=at_once, **wanted)}
        rows.append([label_of(workload, at_once), *(words_of(found[name], found) if name in found else "" for name in programs)])
    return table(["", *(NAMES[name] for name in programs)], rows)


def speed(cell, found):
    words = short(median(cell, "calls_per_second"))
    if BASE in found and cell["program"] != BASE:
        middle, low, high = ratio(cell, found[BASE], "calls_per_second")
        words += f" **{middle:.2f}** ({low:.2f}-{high:.2f})"
    return words


def workload_and_threads(workload, at_once):
    return f"{workload}, {at_once}"


def comparisons(data: Data, label_of: Callable[[str, int], str], **wanted: str) -> list[str]:
    """A table of those COMPARISONS whose programs were measured, with the mean of each."""
    programs = data.programs(**wanted)
    pairs = {head: (ours, peer) for head, ours, peer in COMPARISONS if ours in programs and peer in programs}
    ratios = {}
    for workload, at_once in data.groups("workload", "at_once"):
        # A streamed event is not a call, and would inflate the mean.
        if workload != "watch":
            found = {cell["program"]: cell for cell in data.find(workload=workload, at_once=at_once, **wanted)}
            ratios[label_of(workload, at_once)] = [ratio(found[ours], found[peer], "calls_per_second") for ours, peer in pairs.values()]
    if not (pairs and ratios):
        return []
    # statistics.geometric_mean refuses the 0 of a run that has ended no call.
    means = [math.prod(middle for middle, _, _ in column) ** (1 / len(column)) for column in zip(*ratios.values())]
    rows = [[label, *map(ratio_text, row)] for label, row in ratios.items()]
    return table(["ratio of calls per second", *pairs], [*rows, ["geometric mean", *(f"**{mean:.2f}**" for mean in means)]])


def calls_per_second(data):
    lines = []
    for server, view in data.groups("server", "view"):
        lines += [f"#### {server.capitalize()}, {view}: calls (or events) per second, **ratio to Go** (lowest-highest)", ""]
        lines += by_program(data, speed, workload_and_threads, server=server, view=view)
        lines += comparisons(data, workload_and_threads, server=server, view=view)
    return lines


def details(data):
    shapes = [
        ("Processor time per call, microseconds", lambda cell, _: short(median(cell, "cpu_us"))),
        ("p50 / p99, microseconds", lambda cell, _: f"{short(median(cell, 'p50_us'))} / {short(median(cell, 'p99_us'))}"),
        ("Peak memory in MB, threads, descriptors", lambda cell, _: f"{median(cell, 'peak_kb') / 1024:.1f}, "
            f"{median(cell, 'threads'):.0f}, {median(cell, 'descriptors'):.0f}"),
    ]
    lines = []
    for title, words_of in shapes:
        inner = []
        for server, view in data.groups("server", "view"):
            inner += [f"{server.capitalize()}, {view}:", ""]
            inner += by_program(data, words_of, workload_and_threads, server=server, view=view)
        lines += [f"#### {title}", "", *inner]
    return lines


def calls(data):
    return calls_per_second(data) + details(data)


def v3(data):
    return ["Calls of the keys API to an etcd 3.7, which has no v2 API, compared with the Go client of etcd v3. That client reads and writes flat keys; ours "
            "keeps the tree of v2 with its directories, conditions and codes, for which a put asks etcd for a comparison besides.", "",
            *calls(data)]


def everyday(data: Data) -> list[str]:
    ours = [name for name in data.programs() if name != "go_wide"]
    rows = []
    for (label,) in data.groups("label"):
        go, *cells = (data.find(label=label, program=name)[0] for name in ("go_wide", *ours))
        row = [label, f"{median(go, 'calls_per_second'):,.0f}"]
        for cell in cells:
            row += [f"{median(cell, 'calls_per_second'):,.0f}", ratio_text(ratio(cell, go, "calls_per_second"))]
        rows.append(row)
    return [f"The keys API on etcd {building.NEWEST_ETCD}, and Go's v2 client with 256 idle connections on etcd 3.4. "
            "Each has one thread, unless the row names more.", "",
            *table(["calls or events per second", "Go over v2", *(head for name in ours for head in (f"{NAMES[name]} over v3", "ratio"))], rows)]


def growth(data: Data) -> list[str]:
    lines = []
    for name in data.programs():
        rows = []
        for (label,) in data.groups("label"):
            small, large = data.find(label=label, program=name)
            rows.append([label, *(f"{median(cell, 'server_us'):,.0f}" for cell in (small, large)), ratio_text(ratio(large, small, "server_us"))])
        lines += table([f"{NAMES[name]} over v3", *(f"among {keys:,} keys" for (keys,) in data.groups("keys")), "ratio"], rows)
    return ["etcd's processor time per call in µs, by the size of the key's directory:", "", *lines]


def watches(data):
    lines = []
    idle = data.find(workload="idle")
    if idle:
        lines += [f"**{median(idle[0], 'watches'):.0f} watches that hear nothing**, of one client:", ""]
        lines += table(["", "memory of the process, MB", "KB per watch", "threads", "descriptors"], [
            [NAMES[cell["program"]], f"{median(cell, 'resident_kb') / 1024:.0f}", f"{median(cell, 'kb_per_watch'):.1f}",
             f"{median(cell, 'threads'):.0f}", f"{median(cell, 'descriptors'):.0f}"] for cell in idle])

    def followed(cell, found):
        words = f"{short(median(cell, 'events_per_second'))}, {median(cell, 'cpu_us'):.1f} us"
        if BASE in found and cell["program"] != BASE:
            words += f" **{ratio(cell, found[BASE], 'events_per_second')[0]:.1f}**"
        return words

    def fanned_out(cell, found):
        words = f"{median(cell, 'p50_us') / 1000:.1f} ms, {median(cell, 'cpu_us_per_event') / 1000:.1f} ms, "
        words += f"{median(cell, 'peak_kb') / 1024:.0f} MB"
        if BASE in found and cell["program"] != BASE:
            words += f" **{1 / ratio(cell, found[BASE], 'p50_us')[0]:.1f}**"
        return words

    for workload, title, words_of in (
        ("follow", "**One watch follows a burst**: events per second, processor time per event, **ratio to Go**", followed),
        ("fan-out", "**One event for 1000 watches**: until the last one has heard it, processor time, peak memory, "
                    "**how many times faster than Go**", fanned_out)):
        rows = []
        programs = data.programs(workload=workload)
        for server, view in dict.fromkeys((cell["server"], cell["view"]) for cell in data.find(workload=workload)):
            found = {cell["program"]: cell for cell in data.find(workload=workload, server=server, view=view)}
            rows.append([f"{server}, {view}", *(words_of(found[name], found) for name in programs)])
        if rows:
            lines += [f"{title}:", "", *table(["", *(NAMES[name] for name in programs)], rows)]
    written = [cell["sets_per_second"] for cell in data.find(workload="follow", server="etcd") if "sets_per_second" in cell]
    if written:
        slowest, fastest = short(min(map(min, written))), short(max(map(max, written)))
        lines += [f"(On etcd the burst is written at {slowest} to {fastest} sets a second while it is followed, which no watch can "
                  "outrun.)", ""]
    return lines


def asynchronous(data):
    lines = ["Gets per second with that many in flight: threads of a blocking client, goroutines, or futures and one thread with "
             "a queue. **Ratio to Go** (lowest-highest), processor time per call, p99, peak memory, threads:", ""]

    def words_of(cell, found):
        return f"{speed(cell, found)}, {median(cell, 'cpu_us'):.1f} us, {median(cell, 'p99_us') / 1000:.1f} ms, " \
               f"{median(cell, 'peak_kb') / 1024:.0f} MB, {median(cell, 'threads'):.0f}"

    for server, view in data.groups("server", "view"):
        lines += [f"{server.capitalize()}, {view}:", ""]
        lines += by_program(data, words_of, lambda _, at_once: f"{at_once} in flight", server=server, view=view)
    return lines


def tls(data):
    rows = []
    programs = data.programs()
    for view, at_once in data.groups("view", "at_once"):
        row = [f"{view}, {at_once}"]
        for name in programs:
            plain, encrypted = (data.find(view=view, at_once=at_once, program=name, server=server)[0]
                                for server in ("etcd", "etcd over TLS"))
            row.append(f"{short(median(encrypted, 'calls_per_second'))} ({ratio(encrypted, plain, 'calls_per_second')[0]:.2f}), "
                       f"{median(encrypted, 'cpu_us') - median(plain, 'cpu_us'):+.1f} us")
        rows.append(row)
    return ["Gets per second from etcd over TLS, (ratio to plain), processor time per call above plain:", "",
            *table(["threads", *(NAMES[name] for name in programs)], rows)]


def start(data):
    lines = ["From the start of a process to its first answer, milliseconds (lowest-highest):", ""]

    def words_of(cell):
        middle, low, high = spread(cell, "us")
        return f"{middle / 1000:.2f} ({low / 1000:.2f}-{high / 1000:.2f})"

    rows = []
    for (view,) in data.groups("view"):
        cells = sorted(data.find(view=view), key=lambda cell: place_of(cell["program"]))
        rows.append([view, *map(words_of, cells)])
    return lines + table(["", *(NAMES[name] for name in data.programs())], rows)


def size(data):
    cell = data.cells[0]
    resident, own = (median(cell, f"answered_{kind}_kb") - median(cell, f"empty_{kind}_kb") for kind in ("resident", "own"))
    return table(["", "size or time"], [
        ["the shared library, stripped, with TLS", f"**{median(cell, 'stripped_bytes') / 1e6:.1f} MB**"],
        ["memory of a client after its first call: private, and with the pages of the library's file", f"{own:.0f} KB, {resident:.0f} KB"],
        ["`dlopen`", f"{median(cell, 'load_us'):.0f} µs"],
        ["`etcd_client_new`: the first of a process, and the second", f"{median(cell, 'client_us'):.0f} µs, {median(cell, 'second_client_us'):.0f} µs"],
        ["the first call, connecting included", f"{median(cell, 'first_answer_us'):.0f} µs"],
    ])


def listing(data):
    return ["A listing of 100 000 children (13 MB of JSON), three times: peak memory of the process:", "",
            *table([NAMES[name] for name in data.programs()], [[f"{median(cell, 'peak_kb') / 1024:.0f} MB" for cell in
                sorted(data.cells, key=lambda cell: place_of(cell["program"]))]])]


TITLES = {
    "calls": "Calls", "v3": "Calls over etcd v3", "watches": "Watches", "asynchronous": "Without blocking", "tls": "TLS", "start": "Start", "size": "Size",
    "listing": "A large directory", "everyday": "Everyday calls over etcd v3", "growth": "The cost of a large tree",
}
WRITERS = {
    "calls": calls, "v3": v3, "watches": watches, "asynchronous": asynchronous, "tls": tls, "start": start, "size": size, "listing": listing,
    "everyday": everyday, "growth": growth,
}


def tables(subject: str) -> list[str]:
    """All that benches/drivers/keys has measured of a subject, for the terminal."""
    data = Data(subject)
    return [f"### {TITLES[subject]}", "", *WRITERS[subject](data), *conditions(data.head)]


def ratio_text(figures: tuple[float, float, float]) -> str:
    return "{:.2f} ({:.2f}-{:.2f})".format(*figures)


def origin(measured: dict[str, Any]) -> str:
    versions = measured["versions"]
    return (f"{versions['commit']} (version {versions['libetcd_client']}), measured on {measured['date']}.\n"
            f"The machine has {measured['processors']} processors ({measured['processor']}; virtualisation: {measured['virtualisation']}), "
            f"Linux {measured['kernel']}, glibc {versions['libc']}, Rust {versions['rustc']} and Go {versions['go']}.")


def conditions(head: dict[str, Any]) -> list[str]:
    """What the part about the machine does not say."""
    versions = head["measured"]["versions"]
    named = ", ".join(f"{name} {version}" for name, version in versions.items() if name not in machine.OF_EVERY_RUN)
    disturbed = (f" Other processes used more than {FOREIGN_LIMIT * 100:.0f} % of a processor in {head['disturbed']} of {head['runs']} runs."
                 if head.get("disturbed") else "")
    is_apart = WRITES and f"{TOGETHER} {versions['commit']} " not in PAGE.read_text(encoding="utf-8")
    apart = f"\n{APART} {origin(head['measured'])}" if is_apart else ""
    return [f"{named}. {head['repeats']} rounds.{disturbed}{apart}", ""]


def publish(name: str, lines: list[str]) -> None:
    """Prints a part of the page. In `make figures`, also puts it between its two comments."""
    print("\n".join(lines), flush=True)
    if not WRITES:
        return
    begin = f"<!-- figures: {name} -->"
    part = "\n".join([begin, "", *lines, END])
    content, count = re.subn(f"{begin}.*?{END}", lambda _: part, PAGE.read_text(encoding="utf-8"), flags=re.S)
    if count != 1:
        raise SystemExit(f"{PAGE} needs the comment {begin} once, and {END} after it.")
    PAGE.write_text(content, encoding="utf-8")


def main() -> None:
    measured = machine.describe()
    versions = measured["versions"]
    if versions["commit"].endswith("-dirty"):
        raise SystemExit("The source has changes that are not committed. Commit them, so that others can repeat the measurement.")
    if WRITES:
        # A benchmark that fails must not leave its former figures under the new commit's name.
        shutil.rmtree(DATA, ignore_errors=True)
        PAGE.write_text(re.sub(f"(<!-- figures: .*? -->).*?{END}", f"\\1\n{END}", PAGE.read_text(encoding="utf-8"), flags=re.S), encoding="utf-8")
    publish("machine", [f"{TOGETHER} {origin(measured)}", ""])


if __name__ == "__main__":
    main()
