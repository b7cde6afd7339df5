"""What benches/drivers/keys has measured: the parts of docs/performance.md about the keys API and the size."""
from typing import Any

import page
import plots
from page import NAMES, Data, median, table
from page_cluster import WORKLOADS, threads

OURS, HYPER = "etcd_client", "etcd_client_hyper"
CALLS = WORKLOADS | {"fresh": "get of 100 bytes", "get": "local get of 100 bytes", "large": "local get of 10 KB",
                     "directory": "local get of 1000 keys"}
PEERS = ["go_wide", "libcurl", "go"]

Cell = dict[str, Any]


def programs_in(data: Data, **wanted: object) -> dict[str, Cell]:
    return {cell["program"]: cell for cell in data.find(**wanted)}


def speed_ratio(found: dict[str, Cell], peer: str) -> tuple[float, float, float]:
    middle, low, high = page.ratio(found[OURS], found[peer], "calls_per_second")
    return middle, low, high


def label(workload: str, at_once: int) -> str:
    return f"{CALLS[workload]}, {threads(at_once)}"


def calls_row(over_v2: Data, over_v3: Data, workload: str, at_once: int) -> list[str]:
    found, on_v3 = (programs_in(data, workload=workload, at_once=at_once) for data in (over_v2, over_v3))
    closest = min((peer for peer in PEERS if peer in found), key=lambda peer: speed_ratio(found, peer))
    return [label(workload, at_once), *(f"{median(found[name], 'calls_per_second'):,.0f}" for name in (OURS, HYPER)),
            f"{page.ratio_text(speed_ratio(found, closest))}, {NAMES[closest]}",
            f"{speed_ratio(found, 'raw_socket')[0]:.2f}", f"{speed_ratio(on_v3, 'go')[0]:.2f}"]


def chart(data: Data) -> str:
    clients = [name for name in [OURS, HYPER, *PEERS] if name in data.programs()]
    groups = {(CALLS[workload], threads(16)):
              [page.spread(programs_in(data, workload=workload, at_once=16)[name], "calls_per_second") for name in clients]
              for workload in ("fresh", "get", "put")}
    return plots.bars("The keys API over v2, on etcd 3.4", "calls per second", [NAMES[name] for name in clients], groups)


def watches(data: Data) -> list[str]:
    measures = [
        ("one watcher follows bursts: events per second", "follow", "events_per_second", 1),
        ("one event reaches 1000 watchers: ms", "fan-out", "p50_us", 1000),
        ("10,000 idle watchers: MiB", "idle", "resident_kb", 1024),
    ]
    rows = [[title, *(f"{median(programs_in(data, workload=workload)[name], column) / unit:,.0f}" for name in (OURS, HYPER, "go"))]
            for title, workload, column, unit in measures]
    return table(["over v2", NAMES[OURS], NAMES[HYPER], "Go"], rows)


def start(data: Data) -> list[str]:
    times = ", ".join(f"{NAMES[cell['program']]} {median(cell, 'us') / 1000:.1f} ms" for cell in data.cells)
    return [f"From the start of a process to its first response: {times}.", ""]


def write() -> None:
    over_v2, over_v3 = Data("calls"), Data("v3")
    (page.DATA / "keys-api.svg").write_text(chart(over_v2), encoding="utf-8")
    heads = ["call", "per second", NAMES[HYPER], "default to the closest peer", "to a raw socket", "over v3, to clientv3"]
    # The workload watch is measured only over v2, and has no row.
    rows = [calls_row(over_v2, over_v3, *cell) for cell in over_v3.groups("workload", "at_once")]
    parts = [over_v2, over_v3, Data("watches")]
    head = over_v2.head | {name: sum(data.head[name] for data in parts) for name in ("runs", "disturbed")}
    ratios = page.comparisons(over_v2, label, server="etcd")
    everyday, growth = Data("everyday"), Data("growth")
    page.publish("keys API", [*ratios, *table(heads, rows), *watches(parts[2]), *page.conditions(head),
                              *page.everyday(everyday), *page.conditions(everyday.head),
                              *page.growth(growth), *page.conditions(growth.head)])
    page.publish("size", [*page.size(Data("size")), *start(Data("start"))])
