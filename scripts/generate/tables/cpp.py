"""The generated part of the C++ header: an `enum class` for each enumeration that C++ programs need."""

import re

from . import api

OPENING = """\
// --- The enumerations, generated from etcd_client.h by `make generate`. Do not edit them. ---
// ETCD_ERR_CANCELED is status::canceled, and so on. Errors and logs of this header use language::cpp.
// A later library may return other values, which are passed through.
"""

API_CODE_COMMENT = "etcd's own error codes: from 1000 on, those of v3. ETCD_API_KEY_NOT_FOUND is api_code::key_not_found, and so on."

# Released names that break the pattern; `delete` and `auto` are keywords.
RENAMED = {
    "ETCD_ACTION_DELETE": "remove",
    "ETCD_EVENT_DELETE": "remove",
    "ETCD_PROTOCOL_AUTO": "automatic",
    "ETCD_ALARM_NOSPACE": "no_space",
}

# No method takes these: lock_options and the names of the methods say how to ask for a lock.
LEFT_OUT = {"lock_flags"}


def files() -> dict[str, str]:
    definitions = [definition(name, members) for name, members in api.enumerations().items() if name not in LEFT_OUT]
    return {"bindings/cpp/src/core/enumerations.hpp": "\n".join([OPENING, *definitions])}


def definition(name: str, members: list[api.Constant]) -> str:
    base = f"etcd_{name}"
    enumerators = [f"{RENAMED.get(member.name, member.short_name.lower())} = {member.name}" for member in members]
    if name == "api_code":  # C has no type for the codes, and no name for the lack of one
        base, enumerators = "std::int32_t", ["none = 0", *enumerators]
    body = "".join(f"    {enumerator},\n" for enumerator in enumerators)
    return f"/// {comment(name)}\nenum class {name} : {base} {{\n{body}}};\n"


def comment(name: str) -> str:
    """The start of the C type's comment, up to where that names C's constants."""
    if name == "api_code":
        return API_CODE_COMMENT
    (c_type,) = (number for number in api.declared("number") if number.name == f"etcd_{name}")
    summary = re.split(r"[.:](?: |$)|,[^,.:]*ETCD_", c_type.paragraphs[0])[0]
    return f"{summary}. See {c_type.name}."
