"""ctl_compare.py LINES ETCDCTL: runs each line with etcdctl and with etcdc, on one store, and compares exit codes and stdout.

A line is a shell command in which `etcdctl` is the program under test, and `setup` is always the real one, without output.
It runs twice, with RUN set to 1 and 2. "# NAME..." at its end names the differences that it may show. A line that begins
with "once: " prepares the later ones.
"""

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple


class Difference(NamedTuple):
    pattern: str
    reason: str


DIFFERENCES = {
    "revision": Difference(r'(?<=[Rr]evision") ?: ?\d+', "each of the two writes has its own revision"),
    "id": Difference(r" *\b[0-9a-f]{9,}\b", "each run makes its own lease or member"),
    "time": Difference(r' *[\d.]+[µm]?s\b|"ttl":\d+', "time passes"),
    "size": Difference(r' *[\d.]+ kB| *\d+%|Size(InUse)?" ?: ?\d+', "etcd writes to its database in the background"),
    "order": Difference(r"new=[^,\n]*,|,new=[^\"]*", "etcdctl sorts the new member by its random ID, and etcdc puts it first"),
    "frame": Difference(r"[-+|─-╋]", "etcdc draws tables in ASCII, as etcdctl did up to 3.6"),
    "root": Difference(r"root\n", "etcdc always lists the role root, which etcd honours even if nobody added it"),
    "name": Difference(r"etcdc(tl)? version: .*", "each program names itself"),
}

# `until_line N COMMAND` ends a command that runs until a signal, after N lines of output. `bytes COMMAND` shows its
# protobuf, and `words_of COMMAND` the fixed text of its error.
PRELUDE = r"""
set -e -o pipefail
setup() { "$REAL_ETCDCTL" "$@" >/dev/null; }
lease() { "$REAL_ETCDCTL" lease grant 600 | cut -d ' ' -f 2; }
member() { setup get settled; "$REAL_ETCDCTL" member list | grep ", $1" | cut -d , -f 1; }
bytes() { "$@" -w protobuf | od -An -tx1; }
words_of() { { "$@" 2>&1 || true; } | grep -oP '^Error: \K(etcdserver: [^:]*?|context deadline exceeded)(?=:| at |$)'; }
until_line() { mkfifo "fifo$$"; "${@:2}" >"fifo$$" & exec 3<"fifo$$"; head -n "$1" <&3; kill $!; wait $!; }
"""


def run(line: str, program: Path, real: Path) -> subprocess.CompletedProcess[str]:
    environment = dict(os.environ, PATH=f"{program.parent}:{os.environ['PATH']}", REAL_ETCDCTL=str(real), RUN="1" if program == real else "2")
    environment["ETCDCTL_ENDPOINTS"] = environment.pop("ETCD_ENDPOINTS").removeprefix("http://")
    environment["ETCDCTL_COMMAND_TIMEOUT"] = environment["ETCDCTL_DIAL_TIMEOUT"] = "30s"
    # A new session has no terminal, on which a password would be asked for.
    return subprocess.run(["bash", "-c", PRELUDE + line], env=environment, cwd=program.parent, stdin=subprocess.DEVNULL, check=False,
                          capture_output=True, encoding="utf-8", errors="backslashreplace", timeout=120, start_new_session=True)


def without(names: list[str], output: str) -> str:
    for name in names:
        output = re.sub(DIFFERENCES[name].pattern, "", output)
    return output


def main() -> None:
    real, ours = Path(sys.argv[2]), Path(os.environ["SCRATCH"], "ours", "etcdctl")
    ours.parent.mkdir()
    ours.symlink_to(os.environ["ETCDC"])
    compared, failed = 0, 0
    explained: dict[str, int] = {}
    for line in Path(sys.argv[1]).read_text(encoding="utf-8").splitlines():
        if line.startswith("once: "):
            run(line.removeprefix("once: "), real, real).check_returncode()
        elif line and not line.startswith("#"):
            names = line.partition(" # ")[2].split()
            expected, actual = run(line, real, real), run(line, ours, real)
            compared += 1
            # Two failures of the line itself would be equal too.
            is_as_meant = (expected.returncode != 0) == ("fails" in names)
            names = [name for name in names if name != "fails"]
            if not is_as_meant or expected.returncode != actual.returncode or without(names, expected.stdout) != without(names, actual.stdout):
                failed += 1
                for name, result in ("etcdctl", expected), ("etcdc", actual):
                    print(f"--- {name}, exit code {result.returncode}: {line}\n{result.stdout}{result.stderr[-500:]}", file=sys.stderr)
            elif expected.stdout != actual.stdout:
                reason = "; ".join(DIFFERENCES[name].reason for name in names)
                explained[reason] = explained.get(reason, 0) + 1
    print(f"{compared} lines: {compared - failed - sum(explained.values())} identical, {failed} with an unexplained difference")
    for reason, count in explained.items():
        print(f"  {count} differ because {reason}")
    sys.exit(failed > 0)


if __name__ == "__main__":
    main()
