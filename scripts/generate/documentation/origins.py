"""What src/capi knows and the header does not: the file of each declaration, and the type of each constant."""

import re
from dataclasses import dataclass
from functools import cache

from .header import ROOT

CAPI = ROOT / "src" / "capi"
ITEM = re.compile(r'^pub (?:(?:unsafe )?extern "C" fn|struct|type|const) (?P<name>\w+)(?:: (?P<enumeration>etcd_\w+))?', re.MULTILINE)
MACRO = re.compile(r"^#define (\w+)", re.MULTILINE)


@dataclass(frozen=True)
class Origin:
    file: str  # client/config.rs
    enumeration: str = ""  # etcd_protocol, for a constant of that type


@cache
def origins() -> dict[str, Origin]:
    """The origin of each name in the header."""
    found = {name: Origin("opening.h") for name in MACRO.findall((CAPI / "opening.h").read_text(encoding="utf-8"))}
    for file in sorted(CAPI.rglob("*.rs")):
        for item in ITEM.finditer(file.read_text(encoding="utf-8")):
            found[item["name"]] = Origin(file.relative_to(CAPI).as_posix(), item["enumeration"] or "")
    return found


def origin_of(name: str) -> Origin:
    if name not in origins():
        raise SystemExit(f"include/etcd_client.h has {name}, but src/capi does not. Run `make generate`.")
    return origins()[name]
