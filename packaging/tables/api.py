"""The header as the tables of all languages need it: functions with their types, and constants by enumeration."""

import re
from dataclasses import dataclass
from functools import cache

from documentation import header

NOTICE = "Generated from include/etcd_client.h by `make generate`. Do not edit."

# The header declares these inside `#if defined(_WIN32)`.
WINDOWS_ONLY = {"etcd_queue_handle"}

# A #define has no type, so its name has to tell the enumeration. The pattern's group is the name without its prefix.
ENUMERATIONS = {
    "status": r"ETCD_(?:ERR_|(?=OK$))(\w+)",
    "api_code": r"ETCD_API_(\w+)",
    "outcome": r"ETCD_(\w*APPLIED)",
    "action": r"ETCD_ACTION_(\w+)",
    "prev_exist": r"ETCD_PREV_(\w+)",
    "permission": r"ETCD_(READ|WRITE|READ_WRITE)",
    "selection_mode": r"ETCD_SELECT_(\w+)",
    "log_level": r"ETCD_LOG_(\w+)",
    "protocol": r"ETCD_PROTOCOL_(\w+)",
    "kv_field": r"ETCD_KV_(\w+)",
    "compare": r"ETCD_(EQUAL|GREATER|LESS|NOT_EQUAL)",
    "event_type": r"ETCD_EVENT_(\w+)",
    "alarm_type": r"ETCD_ALARM_(\w+)",
    "downgrade_action": r"ETCD_DOWNGRADE_(\w+)",
    "language": r"ETCD_LANGUAGE_(\w+)",
}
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
    raise SystemExit(f"The bindings do not know the type `{c_type}`. Add it to packaging/tables/api.py and to Ruby's native_fiddle.rb.")


def constants(pattern: str) -> list[Constant]:
    matches = ((constant, re.fullmatch(pattern, constant.name)) for constant in declared("constant"))
    return [Constant(constant.name, match[1], constant.value) for constant, match in matches if match]


@cache
def enumerations() -> dict[str, list[Constant]]:
    """The constants of each enumeration. One that fits none, or several, is an error and not silently missing."""
    for constant in declared("constant"):
        if sum(bool(re.fullmatch(pattern, constant.name)) for pattern in (*ENUMERATIONS.values(), LENGTHS, VERSIONS)) != 1:
            raise SystemExit(f"{constant.name} has to match exactly one pattern. Change ENUMERATIONS in packaging/tables/api.py.")
    return {name: constants(pattern) for name, pattern in ENUMERATIONS.items()}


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
