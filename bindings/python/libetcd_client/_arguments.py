"""Python's values on their way to C.

ctypes cuts off of a number what does not fit, without a word: 2**64 becomes 0. Whatever goes to C as a number is checked here.
"""
import math
import numbers
import operator
import os
from datetime import timedelta
from typing import Any, Iterable, Mapping, Optional, Protocol, Union

from . import _constants
from .errors import InvalidArgument


class _HasLease(Protocol):
    @property
    def _lease_id(self) -> int: ...


Value = Union[str, bytes, bytearray, memoryview]
Seconds = Union[float, timedelta]
FilePath = Union[str, os.PathLike[str]]
#: An ID, a Lease or a session
AnyLease = Union[int, _HasLease]

_GREATEST_INDEX = 2**64 - 1
_GREATEST_MILLISECONDS = 2**63 - 1

_PREV_EXIST = {None: _constants.PREV_IGNORE, True: _constants.PREV_EXIST, False: _constants.PREV_NO_EXIST}


def text(name: str, content: str) -> bytes:
    """A text that ends at its NUL, so that one inside would cut it."""
    if not isinstance(content, str):
        raise _wrong_type(name, "a str", content)
    if "\0" in content:
        raise InvalidArgument(f"{name}: has a NUL in it")
    return _utf_8(name, content)


def path(name: str, content: FilePath) -> bytes:
    return text(name, os.fspath(content) if isinstance(content, os.PathLike) else content)


def value(name: str, content: Value) -> bytes:
    """Any bytes; over v2 the library refuses what is not UTF-8."""
    if isinstance(content, str):
        return _utf_8(name, content)
    if isinstance(content, bytes):
        return content
    if isinstance(content, (bytearray, memoryview)):
        return bytes(content)
    raise _wrong_type(name, "a str or bytes", content)


def optional_text(name: str, content: Optional[str]) -> Optional[bytes]:
    return None if content is None else text(name, content)


def sized(name: str, content: Value) -> tuple[bytes, int]:
    """A pointer and a length."""
    if type(content) is bytes:
        return content, len(content)
    encoded = value(name, content)
    return encoded, len(encoded)


def end_of_range(prefix: bool, range_end: Optional[Value]) -> tuple[Optional[bytes], int]:
    prefix = flag("prefix", prefix)
    if range_end is None:
        return None, _constants.PREFIX if prefix else 0
    if prefix:
        raise InvalidArgument("range_end: cannot be combined with prefix; leave one out")
    return sized("range_end", range_end)


def choice(name: str, chosen: object, choices: Mapping[Any, int]) -> int:
    if chosen not in choices:
        raise InvalidArgument(f"{name}: has to be one of {', '.join(map(repr, choices))}, not {chosen!r}")
    return choices[chosen]


def integer(name: str, number: int, bits: int = 64) -> int:
    """A whole number with a sign."""
    if isinstance(number, bool) or not hasattr(number, "__index__"):
        raise _wrong_type(name, "an int", number)
    whole = operator.index(number)
    if not -(2 ** (bits - 1)) <= whole < 2 ** (bits - 1):
        raise InvalidArgument(f"{name}: has to fit into {bits} bits with a sign, as {whole} does not")
    return whole


def lease_id(name: str, lease: AnyLease) -> int:
    number: Any = getattr(lease, "_lease_id", lease)
    return integer(name, number)


def _utf_8(name: str, content: str) -> bytes:
    """The surrogates that stand for the bytes of a value that was no text (response.py) become those bytes again."""
    try:
        return content.encode("utf-8", "surrogateescape")
    except UnicodeEncodeError:
        raise InvalidArgument(f"{name}: has a lone surrogate, which UTF-8 cannot encode; remove or replace it") from None


def entries(name: str, content: Union[str, Iterable[str]]) -> list[bytes]:
    """An empty list is no explicit choice: for the endpoints, the library would take its default, a cluster of this machine."""
    if isinstance(content, str):
        return [text(name, content)]
    if isinstance(content, bytes) or not isinstance(content, Iterable):
        raise _wrong_type(name, "a str or a list of them", content)
    texts = [text(name, entry) for entry in content]
    if not texts:
        raise InvalidArgument(f"{name}: the list is empty; leave the argument out for the default")
    return texts


def index(name: str, number: int) -> int:
    """Of etcd's store: a whole number of 64 bits without a sign."""
    if isinstance(number, bool) or not isinstance(number, numbers.Number):
        raise _wrong_type(name, "an int", number)
    try:
        whole = operator.index(number)
    except TypeError:
        whole = -1
    if not 0 <= whole <= _GREATEST_INDEX:
        raise InvalidArgument(f"{name}: has to be a whole number from 0 to {_GREATEST_INDEX}, not {number!r}")
    return whole


def milliseconds(name: str, seconds: Seconds) -> int:
    """Rounded up: nothing ends sooner than it was asked for."""
    if isinstance(seconds, timedelta):
        # The arithmetic of timedelta imports a module, which fails in a __del__ at exit.
        return (seconds.days * 86400 + seconds.seconds) * 1000 + math.ceil(seconds.microseconds / 1000)
    if isinstance(seconds, (bool, complex)) or not isinstance(seconds, numbers.Number):
        raise _wrong_type(name, "a number of seconds", seconds)
    try:
        whole = math.ceil(seconds * 1000)
    except (ArithmeticError, ValueError):  # infinite, or not a number
        raise InvalidArgument(f"{name}: has to be a finite number of seconds, not {seconds!r}") from None
    if abs(whole) > _GREATEST_MILLISECONDS:
        raise InvalidArgument(f"{name}: has to be at most {_GREATEST_MILLISECONDS // 1000} seconds, not {seconds!r}")
    return whole


def flag(name: str, on: object) -> bool:
    """False unless it is given."""
    return on is True or bool(flag_if_given(name, on))


def flag_if_given(name: str, on: object) -> Optional[bool]:
    """Also takes 0, 1 and the library's words for true and false. Returns None for None and for an empty text."""
    if on is None or isinstance(on, bool):
        return on
    if isinstance(on, (bytes, bytearray)):
        on = on.decode(errors="replace")
    if not isinstance(on, (int, str)):
        raise _wrong_type(name, "True or False", on)
    word = on.lower() if isinstance(on, str) else f"{on:d}"
    if not word:
        return None
    if word not in (*_constants.TRUE_WORDS, *_constants.FALSE_WORDS):
        raise InvalidArgument(f"{name}: has to be True or False, or a word for one of them, such as 'yes' or 'no', not {on!r}")
    return word in _constants.TRUE_WORDS


def prev_exist(wanted: Optional[bool]) -> int:
    given: object = wanted
    # An empty text must neither become a condition nor drop one.
    if isinstance(given, str) and (meaning := flag_if_given("prev_exist", given)) is not None:
        return _PREV_EXIST[meaning]
    if wanted is not None and not isinstance(wanted, bool):
        raise _wrong_type("prev_exist", "True, False or None", wanted)
    return _PREV_EXIST[wanted]


def _wrong_type(name: str, accepted: str, content: object) -> TypeError:
    return TypeError(f"{name}: has to be {accepted}, not {type(content).__name__}")
