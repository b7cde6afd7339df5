"""Builds the programs that measure locks, and leads those with readers behind a writer through their steps."""
import json
import os
import select
import subprocess
import time
from pathlib import Path

import building
import servers
from meter import Meter
from running import MAX_SECONDS, Runner


def build(name: str, library: Path) -> dict[str, str]:
    go, theirs = building.go_command(), str(building.PROGRAMS / f"go_{name}")
    if go is None:
        raise SystemExit("The benchmark needs Go: `make tools` installs it.")
    command = [go, "build", "-buildvcs=false", "-mod=readonly", "-o", theirs, f"./{name}"]
    subprocess.run(command, cwd=building.SOURCES / "go", env=os.environ | {"CGO_ENABLED": "0"}, check=True)
    ours = building.compile_program(name, *building.link_flags(library, building.PROGRAMS / "locks"))
    return {"libetcd_client": ours, "Go": theirs}


def take_steps(command: list[str], meter: Meter, readers: int) -> dict[str, float]:
    """Leads a program through the steps of benches/programs/c/readers.c, and starts each when etcd has finished the one before."""
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:

        def report() -> str:
            assert process.stdout is not None
            line: str = process.stdout.readline() if select.select([process.stdout], [], [], MAX_SECONDS)[0] else ""
            if not line:
                raise SystemExit(f"{' '.join(command)} did not finish a step.")
            return line

        def step() -> str:
            print(file=process.stdin, flush=True)
            return report()

        try:
            report()
            # Go renews each new lease within half a second, which is no work of the lock.
            time.sleep(0.6)
            before = meter.at_rest(keys=1, watches=0)
            step()
            meter.at_rest(keys=readers + 1, watches=readers)
            step()
            meter.at_rest(keys=readers + 2, watches=readers + 1)
            handover = json.loads(step())
            # A second after its first release, a session of ours starts a watch and reads its lease. That must count in
            # every run, and not only in those that are slow enough.
            time.sleep(1)
            after = meter.at_rest(keys=1, watches=0)
        finally:
            process.kill()
    return {"ms": handover["us"] / 1000} | {name: after[name] - before[name] for name in after}


def measure_readers(runner: Runner, program: str, readers: int) -> dict[str, float]:
    """Returns the milliseconds of the handover, and the work for all readers, on a new server."""
    server = servers.Etcd(building.NEWEST_ETCD)
    runner.servers = [server]
    try:
        return runner.undisturbed(lambda: take_steps([program, server.url, str(readers)], Meter(server), readers))[0]
    finally:
        server.stop()
