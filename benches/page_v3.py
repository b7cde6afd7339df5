#!/usr/bin/env python3
"""Writes what benches/v3 measured (docs/performance-data/kv.json) to docs/performance-v3.md, and a summary to docs/performance.md."""
import statistics
import sys
from typing import Any

sys.dont_write_bytecode = True

import page  # noqa: E402
from page import Data, median, short, table  # noqa: E402

SUBJECT = "kv"
BEGIN = "<!-- Written by benches/v3: -->"
WORKLOADS = {"get": "get of 100 bytes", "large": "get of 10 KB", "put": "put of 100 bytes", "range": "range of 1000 keys"}
PEERS = {"go": "Go", "grpc": "gRPC C++"}
CELL_TARGET, MEAN_TARGET, FUTURES_TARGET = 1.2, 1.4, 1.6

Cell = dict[str, Any]


def is_futures(cell: Cell) -> bool:
    return cell["program"].startswith("futures")


def peers_of(data: Data, cell: Cell) -> list[Cell]:
    """Futures are compared with Go alone. Where no peer was measured, the first client takes its place."""
    same = data.find(view=cell["view"], workload=cell["workload"], at_once=cell["at_once"])
    return [other for name in (["go"] if is_futures(cell) else PEERS) for other in same if other["program"] == name] or same[:1]


def ratio(data: Data, cell: Cell) -> tuple[float, float, float]:
    """(median, lowest, highest) against the faster peer."""
    return min(page.ratio(cell, peer, "calls_per_second") for peer in peers_of(data, cell))


def meets_ratio(data: Data, cell: Cell) -> bool:
    return ratio(data, cell)[0] >= (FUTURES_TARGET if is_futures(cell) else CELL_TARGET)


def meets_p99(data: Data, cell: Cell) -> bool:
    return all(median(cell, "p99_us") <= median(peer, "p99_us") for peer in peers_of(data, cell))


def marked(text: str, is_met: bool) -> str:
    return text if is_met else f"{text} **missed**"


def ratio_text(data: Data, cell: Cell) -> str:
    middle, low, high = ratio(data, cell)
    return f"{middle:.2f} ({low:.2f}-{high:.2f})"


def p99_text(cell: Cell) -> str:
    return short(median(cell, "p99_us") / 1000)


def mean_ratio(data: Data, program: str) -> float:
    return statistics.geometric_mean(ratio(data, cell)[0] for cell in data.find(program=program))


def verdict(data: Data, program: str) -> str:
    cells, mean = data.find(program=program), mean_ratio(data, program)
    return (f"The geometric mean of the ratios is {marked(f'{mean:.2f}', mean >= MEAN_TARGET)}. Of {len(cells)} cells, "
            f"{sum(meets_ratio(data, cell) for cell in cells)} meet the target for the ratio, "
            f"and {sum(meets_p99(data, cell) for cell in cells)} that for p99.")


def comparison(data: Data, cells: list[Cell], at_once: str) -> list[str]:
    names = [PEERS[peer["program"]] for peer in peers_of(data, cells[0])]
    rows = []
    for cell in cells:
        clients = [cell, *peers_of(data, cell)]
        rows.append([cell["view"], WORKLOADS[cell["workload"]], str(cell["at_once"]), ratio_text(data, cell),
                     *(short(median(client, "calls_per_second")) for client in clients), *(p99_text(client) for client in clients)])
    return table(["", "call", at_once, "ratio (lowest-highest)", "calls/s: library", *names, "p99 in ms: library", *names], rows)


def processor_time(data: Data) -> list[str]:
    rows = [[cell["view"], WORKLOADS[cell["workload"]], str(cell["at_once"]),
             *(f"{short(median(client, 'cpu_us'))} + {short(median(client, 'server_us'))}" for client in [cell, *peers_of(data, cell)])]
            for cell in data.find(program="kv")]
    return page.folded("Processor time per call in microseconds: client + etcd", table(["", "call", "threads", "library", *PEERS.values()], rows))


def ratios(data: Data) -> list[str]:
    """A row for each call, and a column for each number of threads."""
    counts = sorted({cell["at_once"] for cell in data.find(program="kv")})
    rows = []
    for view, workload in data.groups("view", "workload"):
        blocking, futures = (data.find(view=view, workload=workload, program=name) for name in ("kv", "futures"))
        texts = [f"{ratio(data, cell)[0]:.2f}" for cell in [*blocking, *futures]]
        rows.append([view, WORKLOADS[workload], *texts, *([] if futures else [""])])
    return table(["", "call", *(f"{count} thread{'s' * (count > 1)}" for count in counts), "64 futures"], rows)


def summary(data: Data) -> list[str]:
    cells = data.find(program="kv")
    return ["The table has the calls per second as multiples of the faster peer's, and for futures of Go's with as many goroutines.",
            f"For blocking calls the geometric mean is {mean_ratio(data, 'kv'):.2f}. In {sum(meets_p99(data, cell) for cell in cells)} of "
            f"{len(cells)} cells, their p99 is no higher than either peer's.", "", *ratios(data)]


def section(data: Data) -> list[str]:
    lines = comparison(data, data.find(program="kv"), "threads")
    if futures := data.find(program="futures"):
        lines += ["Futures are compared with as many goroutines.", "", *comparison(data, futures, "in flight")]
    return [*lines, *processor_time(data), page.where_and_when(SUBJECT, data.head), ""]


def details(data: Data) -> list[str]:
    """A line for each cell and client, for the terminal."""
    figures = {"calls/s": "calls_per_second", "client us": "cpu_us", "of it user": "user_us", "etcd us": "server_us", "switches": "switches"}
    rows = [["", "", "ratio", "p99 ms", *figures]]
    for view, workload, at_once in data.groups("view", "workload", "at_once"):
        for place, cell in enumerate(data.find(view=view, workload=workload, at_once=at_once)):
            is_peer = cell["program"] in PEERS
            rows.append(["" if place else f"{view} {workload}:{at_once}", cell["program"],
                         marked(ratio_text(data, cell), is_peer or meets_ratio(data, cell)), marked(p99_text(cell), is_peer or meets_p99(data, cell)),
                         *(short(median(cell, name)) for name in figures.values())])
    widths = [max(map(len, column)) for column in zip(*rows)]
    lines = ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]
    return lines + [f"{program}: {verdict(data, program)}" for (program,) in data.groups("program") if program not in PEERS]


def write() -> None:
    if not page.there(page.DATA, [SUBJECT]):
        raise SystemExit(f"docs/performance-data has no {SUBJECT}.json: run make bench-v3")
    data = Data(page.DATA, SUBJECT)
    page.replace_part(page.SUMMARY, summary(data), BEGIN)
    page.replace_part(page.PAGE_V3, section(data), BEGIN)


if __name__ == "__main__":
    write()
