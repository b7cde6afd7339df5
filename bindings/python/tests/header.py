"""Reads include/etcd_client.h."""

import re
from pathlib import Path

PATH = Path(__file__).resolve().parent / "../../../include/etcd_client.h"

_TYPES = {"void": "None", "size_t": "c_size_t", "const char *": "c_char_p", "etcd_drop_fn": "c_void_p"}


def functions(header: str) -> dict[str, list[str]]:
    """For each function, the names of the ctypes of its result and its parameters."""
    found = {}
    for result, name, listed in re.findall(r"^ETCD_API\s+([\w *]+?)\s*\b(etcd_\w+)\(([^)]*)\);", header, re.MULTILINE):
        parameters = [] if listed == "void" else [re.sub(r"\w+$", "", parameter).strip() for parameter in listed.split(",")]
        if result == "const char *" and "size_t *" in parameters:
            result = "void *"  # as a c_char_p, the bytes would end at the first NUL
        found[name] = [_ctype(declared) for declared in (result, *parameters)]
    return found


def _ctype(declared: str) -> str:
    if declared in _TYPES:
        return _TYPES[declared]
    if declared.endswith("*"):
        return "c_void_p"
    if declared.endswith("_fn"):
        return declared.removeprefix("etcd_").title().replace("_", "")
    return "c_int32" if declared.startswith("etcd_") else "c_" + declared.removesuffix("_t")
