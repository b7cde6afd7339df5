"""Measures the work of an etcd from outside, with no gRPC request, so that a look at it is not counted as a client's work."""
import ctypes
import time
from collections import defaultdict
from contextlib import closing

from running import MAX_SECONDS
from servers import Server

# This is longer than the timer of 100 ms from which etcd serves a watch that begins in the past.
QUIET_SECONDS = 0.15
QUIET_LIMIT = 0.05  # of one processor
# Messages are counted instead of calls, because a request that starts or cancels a watch is only a message on a stream.
COUNTERS = {
    "proposals": "etcd_server_proposals_committed_total",
    "requests": "grpc_server_msg_received_total",
    "sent_bytes": "etcd_network_client_grpc_sent_bytes_total",
    "received_bytes": "etcd_network_client_grpc_received_bytes_total",
}


class Meter:
    def __init__(self, server: Server) -> None:
        # /proc counts in steps of 10 ms, which is too coarse for a few requests.
        clock = ctypes.c_int()
        if ctypes.CDLL(None).clock_getcpuclockid(server.pid, ctypes.byref(clock)) != 0:
            raise SystemExit("The processor time of etcd cannot be read.")
        self.server, self.clock, self.uncounted = server, clock.value, 0.0

    def processor_seconds(self) -> float:
        return time.clock_gettime(self.clock) - self.uncounted

    def metrics(self) -> dict[str, float]:
        """Returns the sum of each metric over its labels."""
        with closing(self.server.connection()) as connection:
            connection.request("GET", "/metrics")
            lines = connection.getresponse().read().decode().splitlines()
        sums: dict[str, float] = defaultdict(float)
        for line in lines:
            if not line.startswith("#"):
                name, _, value = line.rpartition(" ")
                sums[name.partition("{")[0]] += float(value)
        return dict(sums)

    def at_rest(self, keys: int, watches: int) -> dict[str, float]:
        """Returns etcd's totals once it is idle, with these keys and at least these watches, none of which is behind."""
        deadline, former = time.monotonic() + MAX_SECONDS, None
        while time.monotonic() < deadline:
            begin = self.processor_seconds()
            time.sleep(QUIET_SECONDS)
            if self.processor_seconds() - begin > QUIET_LIMIT * QUIET_SECONDS:
                continue
            # Only an idle etcd is asked, so that the time which is left out is that of the answer alone.
            seconds, metrics = self.processor_seconds(), self.metrics()
            self.uncounted += self.processor_seconds() - seconds
            totals = {name: metrics[metric] for name, metric in COUNTERS.items()}
            stored, watched, behind = (metrics[f"etcd_debugging_mvcc_{name}_total"] for name in ("keys", "watcher", "slow_watcher"))
            # A client that had to wait for a processor may have more to send, so the totals must be the same twice.
            if stored == keys and watched >= watches and behind == 0 and totals == former:
                return totals | {"cpu_ms": seconds * 1000}
            former = totals
        raise SystemExit(f"etcd did not come to rest with {keys} keys and {watches} watches.")
