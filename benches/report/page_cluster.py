"""What benches/drivers/v3 has measured: a table for the terminal, and the tables and the chart of docs/performance.md."""
import sys
from typing import Any

sys.dont_write_bytecode = True

import page  # noqa: E402
import plots  # noqa: E402
import tiny  # noqa: E402
from page import BASE, Data, median, short, table  # noqa: E402

SUBJECT = "cluster"
CALLERS = tiny.choose([1, 16, 64, 256], [4])
WORKLOADS = {"get": "get of 100 bytes", "large": "get of 10 KB", "put": "put of 100 bytes", "range": "range of 1000 keys"}

Cell = dict[str, Any]


def threads(count: int) -> str:
    return f"{count} thread{'s' * (count > 1)}"


def of_go(data: Data, cell: Cell) -> Cell:
    found: list[Cell] = data.find(workload=cell["workload"], at_once=cell["at_once"], program=BASE)
    return found[0]


def ratio(data: Data, cell: Cell) -> tuple[float, float, float]:
    middle, lowest, highest = page.ratio(cell, of_go(data, cell), "calls_per_second")
    return middle, lowest, highest


def details(data: Data) -> list[str]:
    """A line for each cell and client, for the terminal."""
    figures = {"calls/s": "calls_per_second", "p50 us": "p50_us", "p99 us": "p99_us", "client us": "cpu_us", "switches": "switches"}
    rows = [["", "", "ratio", *figures]]
    for cell in data.cells:
        subject = f"{cell['workload']}:{cell['at_once']}" if cell["program"] == BASE else ""
        medians = [short(median(cell, name)) for name in figures.values()]
        rows.append([subject, cell["program"], page.ratio_text(ratio(data, cell)), *medians])
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]


def row(data: Data, workload: str, program: str) -> list[str]:
    def words(cell: Cell) -> str:
        speed = f"{median(cell, 'calls_per_second'):,.0f}/s" if program == BASE else "**{:.1f}** ({:.1f}-{:.1f})".format(*ratio(data, cell))
        return f"{speed}, {short(median(cell, 'p99_us') / 1000)} ms"

    cells = {cell["at_once"]: words(cell) for cell in data.find(workload=workload, program=program)}
    name = f"{WORKLOADS[workload]}: Go" if program == BASE else f"ours, {program}"
    return [name, *(cells.get(callers, "") for callers in CALLERS)]


def chart(data: Data) -> str:
    def speeds(workload: str, callers: int, ours: str) -> list[tuple[float, float, float]]:
        cells = [data.find(workload=workload, at_once=callers, program=program)[0] for program in (ours, BASE)]
        return [page.spread(cell, "calls_per_second") for cell in cells]

    groups = {(f"{workload}{note}", threads(callers)): speeds(workload, callers, ours)
              for workload, ours, note in (("get", "default", ""), ("put", "batch_writes", ", batch_writes")) for callers in CALLERS}
    return plots.bars("Three members of etcd 3.7, with TLS and a disk", "calls per second", ["libetcd_client", "Go's clientv3"], groups)


def write() -> None:
    data = Data(SUBJECT)
    (page.DATA / "cluster.svg").write_text(chart(data), encoding="utf-8")
    heads = ["ratio to Go, and p99", *(f"{callers} caller{'s' * (callers > 1)}" for callers in CALLERS)]
    rows = [row(data, workload, program) for workload, program in data.groups("workload", "program")]
    page.publish("cluster", [*table(heads, rows), *page.conditions(data.head)])
