"""python-etcd sends each argument as text, and etcd v2 parses that. These functions accept and refuse the same arguments."""

import re
from typing import NoReturn
from urllib.parse import unquote

from ... import Code, InvalidArgument, _arguments
from ._errors import EtcdError, raise_translated

_FLAGS = {
    **dict.fromkeys(("1", "t", "T", "true", "True", "TRUE"), True),
    **dict.fromkeys(("0", "f", "F", "false", "False", "FALSE"), False),
}
_MESSAGES = {
    Code.PREV_VALUE_REQUIRED: "PrevValue is Required in POST form",
    Code.TTL_NAN: "The given TTL in POST form is not a number",
    Code.INDEX_NAN: "The given index in POST form is not a number",
    Code.INVALID_FIELD: "Invalid field",
}
_ESCAPE = re.compile("%[0-9A-Fa-f]{2}")


def path(key: str) -> str:
    """A key is a part of a URL in python-etcd, so "/a%20b" names "/a b". With one "%" that begins no escape, all are literal."""
    if "%" in key and len(_ESCAPE.findall(key)) == key.count("%"):
        key = unquote(key, errors="surrogateescape")
    return key if key.startswith("/") else f"/{key}"


def text(value: object) -> str:
    """Bytes that are not UTF-8 become lone surrogates, which the library turns back."""
    return value.decode("utf-8", "surrogateescape") if isinstance(value, bytes) else str(value)


def previous_value(value: object) -> str:
    return text(value) or _refuse(Code.PREV_VALUE_REQUIRED, '"prevValue" cannot be empty')


def flag(name: str, value: object) -> bool:
    parsed = _FLAGS.get(text(value))
    return _refuse(Code.INVALID_FIELD, f'invalid value for "{name}"') if parsed is None else parsed


def switch(name: str, value: object) -> bool:
    """For a flag that python-etcd does not send as text. It takes any value for true or false, also "disabled"."""
    try:
        return _arguments.flag(name, value)
    except InvalidArgument as error:
        raise_translated(error)


def index(name: str, value: object) -> int:
    return _whole_number(value, Code.INDEX_NAN, f'invalid value for "{name}"')


def ttl(value: object) -> int | None:
    """A TTL of 0 makes a key expire at once in etcd v2. The shortest that the library sends is a second."""
    if value is None or value == "":
        return None
    return max(1, _whole_number(value, Code.TTL_NAN, 'invalid value for "ttl"'))


def _whole_number(value: object, code: Code, cause: str) -> int:
    digits = text(value)
    if not (digits.isascii() and digits.isdigit() and int(digits) < 2**64):
        _refuse(code, cause)
    return int(digits)


def _refuse(code: Code, cause: str) -> NoReturn:
    EtcdError.handle({"errorCode": int(code), "message": _MESSAGES[code], "cause": cause, "index": 0, "status": 400})
