"""The generated files of the Python package."""

from settings.table import words

from . import api

FOLDER = "bindings/python/libetcd_client"

SIGNATURES = '''\
# {notice}
"""The types of the library's functions and callbacks."""

import sys
from ctypes import CFUNCTYPE, c_bool, c_char_p, c_int, c_int32, c_int64, c_size_t, c_uint32, c_uint64, c_void_p
from typing import Any

{callbacks}

# Result and arguments of every function: what ctypes is not told is an int to it, and a pointer does not fit into one.
SIGNATURES: dict[str, tuple[Any, ...]] = {{
{everywhere}
}}
if sys.platform == "win32":
{windows}
'''

CONSTANTS = '''\
# {notice}
"""The constants of the C API, without ETCD_. etcd's own error codes are in codes.py."""

from ctypes import c_size_t

VERSION = {version}
SIZE_MAX = c_size_t(-1).value

{groups}

# The words that the library reads as true and as false.
TRUE_WORDS = {true}
FALSE_WORDS = {false}
'''

CODES = '''\
# {notice}
"""The numbers of etcd's refusals."""

import enum


class Code(enum.IntEnum):
    """Compare `Error.code` with these. Those below 1000 belong to the keys API."""

{codes}
'''

# The package passes None for it, which ctypes refuses for a CFUNCTYPE.
DROP_CALLBACK = "etcd_drop_fn"


def files() -> dict[str, str]:
    return {f"{FOLDER}/_signatures.py": signatures(), f"{FOLDER}/_constants.py": constants(), f"{FOLDER}/codes.py": codes()}


def signatures() -> str:
    callbacks = [
        f"{ctype(callback.name)} = CFUNCTYPE({', '.join(ctypes_of(callback))})"
        for callback in api.callbacks()
        if callback.name != DROP_CALLBACK
    ]
    everywhere, windows = [], []
    for function in api.functions():
        types = ctypes_of(function)
        signature = f"({types[0]},)" if len(types) == 1 else f"({', '.join(types)})"
        if function.name in api.WINDOWS_ONLY:
            windows.append(f'    SIGNATURES["{function.name}"] = {signature}')
        else:
            everywhere.append(f'    "{function.name}": {signature},')
    return SIGNATURES.format(
        notice=api.NOTICE, callbacks="\n".join(callbacks), everywhere="\n".join(everywhere), windows="\n".join(windows)
    )


def ctypes_of(function: api.Function) -> list[str]:
    """The result, then the parameters."""
    result = "c_void_p" if function.returns_bytes else ctype(function.result)  # a c_char_p would end at the first NUL
    return [result, *(ctype(parameter.type) for parameter in function.parameters)]


def ctype(c_type: str) -> str:
    if c_type == "void":
        return "None"
    if c_type == "const char *":
        return "c_char_p"
    if c_type.endswith("*") or c_type == DROP_CALLBACK:
        return "c_void_p"
    if c_type.endswith("_fn"):
        return c_type.removeprefix("etcd_").title().replace("_", "")
    return f"c_{api.number_type(c_type)}"


def constants() -> str:
    groups = ["\n".join([f"# {title}", *lines]) for title, lines in api.assignments().items()]
    (version,) = api.constants(r"ETCD_CLIENT_(VERSION)")
    true, false = (", ".join(f'"{word}"' for word in words(truth)) for truth in ("TRUE", "FALSE"))
    return CONSTANTS.format(notice=api.NOTICE, version=version.value, groups="\n\n".join(groups), true=true, false=false)


def codes() -> str:
    lines = [f"    {code.short_name} = {code.value}" for code in api.enumerations()["api_code"]]
    return CODES.format(notice=api.NOTICE, codes="\n".join(lines))
