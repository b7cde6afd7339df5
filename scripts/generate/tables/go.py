"""The generated file of the Go package: statuses and codes. cgo takes signatures and values from the header itself."""

from itertools import groupby

from . import api

CONSTANTS = """\
// Code generated from include/etcd_client.h by `make generate`. DO NOT EDIT.

package etcd

// #include <etcd_client.h>
import "C"

// The kinds of errors.
const (
{statuses}
)

// The refusals of the keys API.
const (
{keys_codes}
)

// The refusals of etcd v3.
const (
{v3_codes}
)
"""

FIRST_V3_CODE = 1000

# Words that Go does not write with one capital.
SPELLINGS = {word.upper(): word for word in ("API", "DNS", "HTTP", "ID", "IO", "NaN", "TLS", "TTL", "URL", "URLs")}

# The header's comments name C functions, so Go has its own.
COMMENTS = {
    "ETCD_ERR_NOT_READY": "the mirror has no state yet",
    "ETCD_ERR_CANCELED": "errors.Is(err, context.Canceled) too",
    "ETCD_ERR_DEADLINE_EXCEEDED": "errors.Is(err, context.DeadlineExceeded) too",
    "ETCD_ERR_CLUSTER": "no endpoint answered: Error.Endpoints says why",
    "ETCD_ERR_API_NOT_SERVED": "v2 is off or gone on this server",
    "ETCD_ERR_API": "etcd refused: Error.Code says why",
    "ETCD_ERR_CONDITION": "the key has another state, which is in Error.Kv",
    "ETCD_ERR_LOCKED": "somebody else holds the lock: see Error.Kv",
    "ETCD_ERR_LEASE_LOST": "the session has ended, or the lock is no longer held",
}


def files() -> dict[str, str]:
    statuses, codes = api.enumerations()["status"], api.enumerations()["api_code"]
    text = CONSTANTS.format(
        statuses=block("Status", "Err", [status for status in statuses if status.name != "ETCD_OK"]),
        keys_codes=block("Code", "", [code for code in codes if int(code.value) < FIRST_V3_CODE]),
        v3_codes=block("Code", "", [code for code in codes if int(code.value) >= FIRST_V3_CODE]),
    )
    return {"bindings/go/etcd/constants.go": text}


def block(go_type: str, prefix: str, constants: list[api.Constant]) -> str:
    """Aligned as by gofmt: the types of all lines, and the comments of neighbouring lines."""
    name_width = max(len(prefix + camel_case(constant)) for constant in constants)
    lines = []
    for has_comment, group in groupby(constants, lambda constant: constant.name in COMMENTS):
        neighbours = list(group)
        value_width = max(len(constant.name) for constant in neighbours)
        for constant in neighbours:
            value = f"{constant.name:{value_width}} // {COMMENTS[constant.name]}" if has_comment else constant.name
            lines.append(f"\t{prefix + camel_case(constant):{name_width}} {go_type} = C.{value}")
    return "\n".join(lines)


def camel_case(constant: api.Constant) -> str:
    return "".join(SPELLINGS.get(word, word.capitalize()) for word in constant.short_name.split("_"))
