"""The clients of benches/drivers/breadth: how each is built and started, and which rows it takes part in."""
import hashlib
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import building
from breadth_rows import LARGE, Row

SOURCES = building.SOURCES
BINDINGS = building.REPOSITORY / "bindings"
WORK = building.PROGRAMS / "breadth"

# etcd-client-py has no build for Python 3.15, which is why .python-version says 3.14.
# python-etcd3 does not run with the protobuf that aetcd needs.
PEERS = ["etcd-client-py==0.5.1", "aetcd==1.0.0", "python-etcd==0.4.5"]
OLD_PEERS = ["etcd3==0.12.0", "protobuf==3.20.3"]

KEYS_API = "keys-.*"
PLAIN_V3 = "get|put|txn|range|watch|lease|lock"


class Client(NamedTuple):
    command: list[str | Path]
    variables: dict[str, str]
    operations: str = ".*"  # a regular expression
    protocols: tuple[int, ...] = (2, 3)
    max_response: int = sys.maxsize  # in bytes
    takes_binary: bool = True

    def takes_part(self, row: Row) -> bool:
        if row.content == "binary" and not self.takes_binary:
            return False
        if row.keys * row.size > self.max_response:
            return False
        return row.protocol in self.protocols and re.fullmatch(self.operations, row.operation) is not None


def install(requirements: list[str]) -> Path:
    """Returns a folder with these Python packages."""
    folder = WORK / ("peers-" + hashlib.sha256(repr([sys.version, requirements]).encode()).hexdigest()[:8])
    if not (folder / "complete").exists():
        pip = [str(building.REPOSITORY / "packaging/python/tool"), "pip", "install", "--quiet", "--disable-pip-version-check"]
        subprocess.run([*pip, "--no-compile", "--upgrade", "--target", folder, *requirements], check=True)
        (folder / "complete").touch()
    return folder


def build_go(go: str, name: str, variables: dict[str, str]) -> Path:
    # With the flags of building.build_go, for its cache.
    command = [go, "build", "-buildvcs=false", "-mod=readonly", "-o", str(WORK / name), "./packages"]
    subprocess.run(command, cwd=SOURCES / "go", env=os.environ | variables, check=True)
    return WORK / name


def build(prefix: Path, go: str) -> dict[str, Client]:
    library = {"LD_LIBRARY_PATH": str(prefix / "lib"), "ETCD_CLIENT_LIBRARY": str(prefix / "lib/libetcd_client.so.0")}

    def python(name: str, path: Path, operations: str) -> Client:
        # Without site-packages, where another version of a client may be.
        variables = {"PYTHONPATH": str(path), "PYTHONPYCACHEPREFIX": str(WORK / "bytecode")}
        return Client([sys.executable, "-S", SOURCES / "python/jobs.py", name], library | variables, operations)

    def ruby(interface: str) -> Client:
        return Client(["ruby", "-I", BINDINGS / "ruby/lib", SOURCES / "ruby/jobs.rb", interface], library)

    WORK.mkdir(parents=True, exist_ok=True)
    link = [f"-L{prefix / 'lib'}", "-letcd_client"]
    apiv3 = building.compile_cpp_program("jobs_apiv3", f"-I{BINDINGS / 'etcd-cpp-api/include'}", *link)
    # Go's cache notices neither another answer of pkg-config nor a changed header, but it does notice these flags.
    digest = hashlib.sha256(bytes(prefix) + (prefix / "include/etcd_client.h").read_bytes()).hexdigest()
    cgo = {"CGO_ENABLED": "1", "PKG_CONFIG_PATH": str(prefix / "lib/pkgconfig"), "CGO_CPPFLAGS": f"-DSTAGE_{digest}"}
    our_go = build_go(go, "ours", cgo)
    their_go = build_go(go, "peers", {"CGO_ENABLED": "0"})
    package = BINDINGS / "python"
    peers = install(PEERS)
    return {
        "C": Client([building.compile_program("jobs", *link, folder=WORK)], library),
        "C++": Client([building.compile_cpp_program("jobs", *link)], library),
        "Go": Client([our_go, "package"], library),
        "Python": python("blocking", package, ".*"),
        "asyncio": python("asyncio", package, PLAIN_V3),
        "Ruby": ruby("ffi"),
        "Fiddle": ruby("fiddle"),
        "our apiv3": Client([apiv3], library, PLAIN_V3),
        "our Go v2": Client([our_go, "v2"], library, KEYS_API),
        "compat.etcd": python("compat.etcd", package, KEYS_API)._replace(takes_binary=False),
        "compat.etcd3": python("compat.etcd3", package, PLAIN_V3),
        "clientv3": Client([their_go, "package"], {}, f"{PLAIN_V3}|update"),
        "Go v2": Client([their_go, "v2"], {}, KEYS_API, protocols=(2,)),
        "python-etcd": python("python-etcd", peers, KEYS_API)._replace(protocols=(2,)),
        "python-etcd3": python("python-etcd3", install(OLD_PEERS), PLAIN_V3),
        "aetcd": python("aetcd", peers, PLAIN_V3),
        # It has no setting for the limit of its gRPC library, and cannot watch from a revision.
        "etcd-client-py": python("etcd-client-py", peers, "get|put|txn|range")._replace(max_response=2 * LARGE),
    }
