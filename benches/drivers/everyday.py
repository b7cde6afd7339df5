"""The subjects `everyday` and `growth` of benches/drivers/keys. docs/performance.md describes their workloads."""
import random
import statistics
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from typing import Any, NamedTuple

import building
import distances
import servers
import tiny
from running import Runner
from servers import VALUE, Etcd, encoded

REGISTRY_KEYS, LISTED_KEYS, EVENTS = tiny.choose((10000, 1000, 100), (10, 10, 2))
SIZES = tiny.choose((1000, 100000), (10, 100))
READERS = 64
# Few enough that the smaller directory keeps about its size.
CREATES = SIZES[0] // 10
PRODUCERS, CLIENTS, ROUND_TRIP_MS = tiny.choose((64, 8, 10), (4, 2, 1))
# The label of each workload's row.
EVERYDAY = {
    "own": f"get, {READERS} threads",
    "missing": f"missing key among {REGISTRY_KEYS:,}",
    "refused-create": f"refused create among {REGISTRY_KEYS:,}",
    "refresh": f"refresh among {REGISTRY_KEYS:,}",
    "ttl-set": "set with a TTL",
    "ttl-listing": f"repeated listing of {LISTED_KEYS:,} keys with TTLs",
    "queue": "in-order create",
    "busy-queue": f"in-order create, {PRODUCERS} threads of one client",
    "distant-queue": f"the same at a round trip of {ROUND_TRIP_MS} ms",
    "shared-queue": f"in-order create, {PRODUCERS} threads of {CLIENTS} clients",
    "new-watcher": f"{EVENTS} past events, each read by a new watcher",
}
GROWTH = {
    "missing": "missing key",
    "refused-create": "refused create",
    "refresh": "refresh",
    "failed-swap": "failed compare-and-swap",
    "missing-delete": "delete of a missing key",
    "in-order": "in-order create",
}
TURNS, FIRST_WARM_SECONDS, WARM_SECONDS = 3, 0.1, 0.02
# A turn lasts for several calls of the slowest client.
LONGER = {"ttl-listing": 3, "distant-queue": 3}
MAX_TXN_OPERATIONS = 128
COLUMNS = ("calls_per_second", "server_us")

Figures = dict[str, float]


class Store(Etcd):
    """An etcd that is filled directly: through the keys API, 100,000 keys would take longer than the measurement."""

    def __init__(self, version: str, size: int) -> None:
        super().__init__(version)
        self.has_v2, self.size = version != building.NEWEST_ETCD, size

    def fill(self, directory: str, names: list[str]) -> int:
        """Writes the keys and the directory's marker, and returns the index of the last write."""
        with closing(self.connection()) as connection:
            if self.has_v2:
                return max(int(servers.put(connection, f"{directory}/{name}", VALUE)) for name in names)
            servers.post_v3(connection, "txn", {
                "compare": [{"key": encoded(f"{directory}/"), "target": "CREATE", "create_revision": 0}],
                "success": [{"request_put": {"key": encoded(f"{directory}/")}}]})
            puts = [{"request_put": {"key": encoded(f"{directory}/{name}"), "value": encoded(VALUE)}} for name in names]
            for start in range(0, len(puts), MAX_TXN_OPERATIONS):
                response = servers.post_v3(connection, "txn", {"success": puts[start:start + MAX_TXN_OPERATIONS]})
            return int(response["header"]["revision"])

    def write_events(self) -> int:
        """Creates a key for each event, and returns the index of the first."""
        return min(self.fill("/events", [str(time.monotonic_ns())]) for _ in range(EVENTS))


class Side(NamedTuple):
    """A client, by its name in page.NAMES, and its server."""

    name: str
    store: Store


@dataclass
class Subjects:
    programs: dict[str, str]
    runner: Runner
    repeats: int
    seconds: float
    # The workloads to measure; empty for all.
    wanted: list[str]

    def __post_init__(self) -> None:
        if unknown := set(self.wanted) - {*EVERYDAY, *GROWTH}:
            raise SystemExit(f"BENCH_WORKLOADS: there is no {min(unknown)}. Choose from: {' '.join(EVERYDAY | GROWTH)}.")

    def everyday(self) -> list[dict[str, Any]]:
        with self.store("3.4", REGISTRY_KEYS) as v2, self.store(building.NEWEST_ETCD, REGISTRY_KEYS) as v3:
            for store in (v2, v3):
                store.fill("/bench", [f"own-{thread}" for thread in range(READERS)])
                self.count(Side("etcd_client", store), "ttl-fill", LISTED_KEYS)
            return self.rounds("everyday", EVERYDAY, [Side("go_wide", v2), *self.ours(v3)])

    def growth(self) -> list[dict[str, Any]]:
        with ExitStack() as stack:
            stores = [stack.enter_context(self.store(building.NEWEST_ETCD, size)) for size in SIZES]
            return self.rounds("growth", GROWTH, [side for store in stores for side in self.ours(store)])

    def ours(self, store: Store) -> list[Side]:
        return [Side(name, store) for name in ("etcd_client", "etcd_client_older") if name in self.programs]

    @contextmanager
    def store(self, version: str, size: int) -> Iterator[Store]:
        store = Store(version, size)
        self.runner.servers.append(store)
        try:
            store.fill("/registry", [f"key-{number:06}" for number in range(size)])
            yield store
        finally:
            self.runner.servers.remove(store)
            store.stop()

    def rounds(self, subject: str, labels: dict[str, str], sides: list[Side]) -> list[dict[str, Any]]:
        """Returns a cell for each workload and side, with a list of the rounds for each figure."""
        workloads = [workload for workload in labels if not self.wanted or workload in self.wanted]
        found: dict[tuple[str, Side], list[Figures]] = {(workload, side): [] for workload in workloads for side in sides}
        for repeat in range(self.repeats):
            building.say(f"{subject}: repeat {repeat + 1} of {self.repeats}")
            for workload in workloads:
                shuffled = random.sample(sides, len(sides))
                for side, figures in zip(shuffled, self.measure(workload, shuffled), strict=True):
                    found[workload, side].append(figures)
        return [{"workload": workload, "label": labels[workload], "program": side.name, "keys": side.store.size,
                 **{column: [figures[column] for figures in rounds] for column in COLUMNS}}
                for (workload, side), rounds in found.items()]

    def measure(self, workload: str, sides: list[Side]) -> list[Figures]:
        if workload == "new-watcher":
            return self.runner.undisturbed(lambda: list(map(self.read_events, sides)))[0]
        if workload == "in-order":
            return self.runner.undisturbed(lambda: list(map(self.create_in_registry, sides)))[0]
        turn = (WARM_SECONDS, self.seconds / TURNS * LONGER.get(workload, 1))
        with ExitStack() as stack:
            commands = []
            for side in sides:
                url = side.store.url
                if workload == "distant-queue":
                    (url,) = stack.enter_context(distances.relays(url, [ROUND_TRIP_MS]))
                commands.append(self.command(side, workload, url))
            return self.runner.run_in_turns(commands, FIRST_WARM_SECONDS, [turn] * TURNS)

    def read_events(self, side: Side) -> Figures:
        """Each pass is a new process, so that no client has seen the events before."""
        first = side.store.write_events()
        passes: list[Figures] = []
        while sum(EVENTS / figures["calls_per_second"] for figures in passes) < self.seconds:
            # etcd v3 sends past events every 100 ms, and each pass would otherwise start just after it has done so.
            time.sleep(random.uniform(0, 0.1))
            passes.append(self.count(side, "new-watcher", EVENTS, f"first={first}"))
            if tiny.IS_ON:
                break
        return {"calls_per_second": round(statistics.harmonic_mean([figures["calls_per_second"] for figures in passes]), 2),
                "server_us": round(statistics.mean(figures["server_us"] for figures in passes), 2)}

    def create_in_registry(self, side: Side) -> Figures:
        figures = self.count(side, "in-order", CREATES)
        servers.undo_puts(side.store, "/registry/0", "/registry/1")
        return figures

    def count(self, side: Side, workload: str, calls: int, *more: str) -> Figures:
        """Makes that many calls in a new process."""
        figures: Figures = self.runner.run_once([*self.command(side, workload, side.store.url), f"calls={calls}", *more], None, False)[0]
        return figures

    def command(self, side: Side, workload: str, url: str) -> list[str]:
        ours, threads = ("etcd_client", READERS) if workload == "own" else ("everyday", 1)
        clients = CLIENTS if workload == "shared-queue" else 1
        if workload.endswith("-queue"):
            workload = "queue"
            threads = PRODUCERS
        program, *more = {"go_wide": ["go", "pool=wide"], "etcd_client": [ours], "etcd_client_older": [f"{ours}_older"]}[side.name]
        return [self.programs[program], workload, str(threads), "0", url, f"server={side.store.pid}",
                f"children={LISTED_KEYS}", f"clients={clients}", *more]
