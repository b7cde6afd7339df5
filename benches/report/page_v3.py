"""What benches/drivers/v3-member has measured: a table for the terminal, and the table and the chart of benches/README.md."""
import statistics
import sys
from typing import Any

sys.dont_write_bytecode = True

import page  # noqa: E402
import plots  # noqa: E402
from page import Data, median, short, table  # noqa: E402

SUBJECT = "kv"
WORKLOADS = {"get": "get of 100 bytes", "large": "get of 10 KB", "put": "put of 100 bytes", "range": "range of 1000 keys"}
# Where the programs have another name for it.
PROGRAM_WORKLOADS = {"get": "own", "range": "directory"}
PEERS = {"go": "Go's clientv3", "grpc": "gRPC C++"}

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


def threads(count: int) -> str:
    return f"{count} thread{'s' * (count > 1)}"


def row(data: Data, cell: Cell) -> list[str]:
    (pinned,) = data.find(view="pinned", **{name: cell[name] for name in ("workload", "at_once", "program")})

    def with_best_peer(name: str, unit: int) -> str:
        return f"{short(median(cell, name) / unit)} ({short(min(median(peer, name) for peer in peers_of(data, cell)) / unit)})"

    callers = f"{cell['at_once']} futures" if is_futures(cell) else threads(cell["at_once"])
    return [f"{WORKLOADS[cell['workload']]}, {callers}", f"{median(cell, 'calls_per_second'):,.0f}", page.ratio_text(ratio(data, cell)),
            f"{ratio(data, pinned)[0]:.2f}", with_best_peer("p99_us", 1000), with_best_peer("cpu_us", 1)]


def mean_ratio(data: Data, program: str) -> float:
    return statistics.geometric_mean(ratio(data, cell)[0] for cell in data.find(program=program))


def chart(data: Data) -> str:
    groups = {(WORKLOADS[cell["workload"]], threads(cell["at_once"])):
              [page.spread(client, "calls_per_second") for client in [cell, *peers_of(data, cell)]]
              for cell in data.find(view="unpinned", program="kv") if cell["workload"] in ("get", "put") and cell["at_once"] != 4}
    return plots.bars("The v3 API on etcd 3.7", "calls per second", ["libetcd_client", *PEERS.values()], groups)


def details(data: Data) -> list[str]:
    """A line for each cell and client, for the terminal."""
    figures = {"calls/s": "calls_per_second", "p99 us": "p99_us", "client us": "cpu_us", "of it user": "user_us", "etcd us": "server_us",
               "switches": "switches"}
    rows = [["", "", "ratio", *figures]]
    for view, workload, at_once in data.groups("view", "workload", "at_once"):
        for place, cell in enumerate(data.find(view=view, workload=workload, at_once=at_once)):
            rows.append(["" if place else f"{view} {workload}:{at_once}", cell["program"], page.ratio_text(ratio(data, cell)),
                         *(short(median(cell, name)) for name in figures.values())])
    widths = [max(map(len, column)) for column in zip(*rows)]
    lines = ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]
    ours = [program for (program,) in data.groups("program") if program not in PEERS]
    return lines + [f"{program}: the geometric mean of the ratios is {mean_ratio(data, program):.2f}" for program in ours]


def write() -> None:
    data = Data(SUBJECT)
    (page.DATA / "v3-api.svg").write_text(chart(data), encoding="utf-8")
    cells = [*data.find(view="unpinned", program="kv"), *data.find(view="unpinned", program="futures")]
    heads = ["call", "per second", "ratio", "ratio, pinned", "p99 in ms (best peer)", "processor time in µs (best peer)"]
    page.publish("v3 calls", [
        f"Blocking calls are **{mean_ratio(data, 'kv'):.2f} times** as fast as the faster peer's: the geometric mean of both ratio columns, without the futures.",
        "", *table(heads, [row(data, cell) for cell in cells]), *page.conditions(data.head)])
