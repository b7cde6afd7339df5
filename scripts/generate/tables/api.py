"""The header as the tables of all languages need it: functions with their types, and constants by enumeration."""

import os
import re
from dataclasses import dataclass
from functools import cache

from documentation import header
from documentation.origins import origin_of

NOTICE = "Generated from include/etcd_client.h by `make generate`. Do not edit."

# The header declares these inside `#if defined(_WIN32)`.
WINDOWS_ONLY = {"etcd_queue_handle"}

# These constants have no enumeration as their Rust type. The pattern's group is the name without its prefix.
API_CODES = r"ETCD_API_(\w+)"
# Special values of a length.
LENGTHS = r"ETCD_(STRLEN|PREFIX|MIRROR_\w+)"
# Left out, because the packages ask the loaded library for its version.
VERSIONS = r"ETCD_CLIENT_(VERSION\w*)"


@dataclass(frozen=True)
class Constant:
    name: str  # ETCD_ERR_CLOSED
    short_name: str  # CLOSED
    value: str  # as it is written in C


@dataclass(frozen=True)
class Parameter:
    type: str  # const char *
    name: str


@dataclass(frozen=True)
class Function:
    """A function, or the type of a callback."""

    name: str
    result: str
    parameters: list[Parameter]

    @property
    def returns_bytes(self) -> bool:
        """Whether the result comes with a length, and so may contain NUL."""
        return self.result == "const char *" and any(parameter.type == "size_t *" for parameter in self.parameters)


@cache
def declared(kind: str) -> list[header.Declaration]:
    return [declaration for declaration in header.declarations() if declaration.kind == kind]


def functions() -> list[Function]:
    return [Function(function.name, function.result, parameters_of(function)) for function in declared("function")]


def callbacks() -> list[Function]:
    return [
        Function(callback.name, callback.result.removeprefix("typedef ").removesuffix(" (*"), parameters_of(callback))
        for callback in declared("callback")
    ]


def parameters_of(declaration: header.Declaration) -> list[Parameter]:
    matches = (re.fullmatch(r"(.*[ *])(\w+)", text) for text in declaration.parameters)  # `void` does not match
    return [Parameter(match[1].strip(), match[2]) for match in matches if match]


def number_type(c_type: str) -> str:
    """The name that ctypes and Ruby's ffi share for a type that is passed by value, such as int32 for etcd_status."""
    typedefs = {number.name: number.text.split()[1] for number in declared("number")}
    plain = typedefs.get(c_type, c_type)
    if plain in ("bool", "int", "size_t"):
        return plain
    if plain in ("int32_t", "uint32_t", "int64_t", "uint64_t"):
        return plain.removesuffix("_t")
    raise SystemExit(f"The bindings do not know the type `{c_type}`. Add it to tables/api.py and to Ruby's native_fiddle.rb.")


def constants(pattern: str) -> list[Constant]:
    matches = ((constant, re.fullmatch(pattern, constant.name)) for constant in declared("constant"))
    return [Constant(constant.name, match[1], constant.value) for constant, match in matches if match]


@cache
def enumerations() -> dict[str, list[Constant]]:
    """The constants of each enumeration, by their type in src/capi. One that fits nowhere is an error and not silently missing."""
    members: dict[str, list[header.Declaration]] = {}
    for constant in declared("constant"):
        if enumeration := origin_of(constant.name).enumeration:
            members.setdefault(enumeration.removeprefix("etcd_"), []).append(constant)
        elif re.fullmatch(API_CODES, constant.name):
            members.setdefault("api_code", []).append(constant)
        elif not re.fullmatch(f"{LENGTHS}|{VERSIONS}", constant.name):
            raise SystemExit(f"{constant.name} belongs to no enumeration. Give it a type such as etcd_status in src/capi.")
    return {name: with_short_names(declarations) for name, declarations in members.items()}


def with_short_names(members: list[header.Declaration]) -> list[Constant]:
    """A short name lacks the words with which all members begin. ETCD_OK is the one status without ERR_."""
    shared = os.path.commonprefix([member.name for member in members if member.name != "ETCD_OK"])
    prefix = shared[: shared.rindex("_") + 1]
    return [Constant(member.name, member.name.removeprefix(prefix).removeprefix("ETCD_"), member.value) for member in members]


def assignments() -> dict[str, list[str]]:
    """For each group of constants but etcd's codes, lines such as `ERR_CLOSED = 2`, which are both Python and Ruby."""
    groups = {f"etcd_{name}": members for name, members in enumerations().items() if name != "api_code"}
    groups["Special lengths"] = constants(LENGTHS)
    return {
        title: [f"{member.name.removeprefix('ETCD_')} = {without_parentheses(member.value)}" for member in members]
        for title, members in groups.items()
    }


def without_parentheses(value: str) -> str:
    return re.sub(r"^\(([^()]*)\)$", r"\1", value)
