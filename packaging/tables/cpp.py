"""The generated part of the C++ header: an `enum class` for each enumeration."""

from . import api

OPENING = """\
// --- The enumerations, generated from etcd_client.h by `make generate`. Do not edit them. ---
// A later library may return other values, which are passed through.
"""

COMMENTS = {
    "status": "The result of a call. ETCD_ERR_CANCELED is status::canceled, and so on.",
    "api_code": "etcd's own error codes: from 1000 on, those of v3. ETCD_API_KEY_NOT_FOUND is api_code::key_not_found, and so on.",
    "outcome": "Whether a write was applied.",
    "action": "The operation that a response or event describes.",
    "prev_exist": "Whether a key must exist before it is set.",
    "permission": "The permission to grant or revoke.",
    "selection_mode": "How a client chooses the endpoint that it pins.",
    "log_level": "A log level. Each includes the ones before it.",
    "protocol": "The etcd API that a client uses. With automatic, the first call detects it.",
    "kv_field": "A field of a key-value, to sort by or to compare.",
    "compare": "How a field in the store must relate to the operand of a comparison.",
    "event_type": "A kind of change to a key.",
    "alarm_type": "A kind of alarm that a member can raise.",
    "downgrade_action": "A step of a downgrade.",
    "language": "In whose words a message gives advice. Errors and logs of this header use language::cpp.",
}

# Released names that break the pattern; `delete` and `auto` are keywords.
RENAMED = {
    "ETCD_ACTION_DELETE": "remove",
    "ETCD_EVENT_DELETE": "remove",
    "ETCD_PROTOCOL_AUTO": "automatic",
    "ETCD_ALARM_NOSPACE": "no_space",
}


def files() -> dict[str, str]:
    definitions = [definition(name, members) for name, members in api.enumerations().items()]
    return {"bindings/cpp/src/core/enumerations.hpp": "\n".join([OPENING, *definitions])}


def definition(name: str, members: list[api.Constant]) -> str:
    if name not in COMMENTS:
        raise SystemExit(f"etcd::{name} has no comment. Add one to COMMENTS in packaging/tables/cpp.py.")
    base = f"etcd_{name}"
    enumerators = [f"{RENAMED.get(member.name, member.short_name.lower())} = {member.name}" for member in members]
    if name == "api_code":  # C has no type for the codes, and no name for the lack of one
        base, enumerators = "std::int32_t", ["none = 0", *enumerators]
    body = "".join(f"    {enumerator},\n" for enumerator in enumerators)
    return f"/// {COMMENTS[name]}\nenum class {name} : {base} {{\n{body}}};\n"
