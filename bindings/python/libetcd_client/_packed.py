"""Reads the library's packed blocks: a row of numbers for each key-value, and then all keys and values.

Everything is a chain of built-in iterators, because a loop in Python would cost more than the whole call.
"""

import io
import sys
from collections.abc import Iterator
from ctypes import byref, c_char, c_size_t
from itertools import repeat
from typing import Any

from ._handle import Function

_NUMBER_SIZE = 8
Memory: Any = c_char * sys.maxsize  # slicing it is a copy without a foreign call


def decoded(content: bytes) -> str:
    """What is not UTF-8 becomes lone surrogates, which a write turns back into the same bytes."""
    return content.decode("utf-8", "surrogateescape")


def copy_block(packed: Function, handle: object, count: int) -> bytes:
    size = c_size_t()
    address = packed(handle, byref(size))
    if not address:
        raise MemoryError(f"no memory to copy {count} key-values")
    block: bytes = Memory.from_address(address)[: size.value]
    return block


def columns(block: bytes, count: int, width: int, decode: bool) -> list[Any]:
    """One iterable for each of the `width` numbers, with the keys and values in place of their lengths. Use them in one `zip`."""
    start = count * width * _NUMBER_SIZE
    numbers, contents = memoryview(block)[:start].cast("q"), io.BytesIO(block)
    contents.seek(start)
    result: list[Any] = [numbers[column::width] for column in range(width)]
    for column in width - 6, width - 5:
        result[column] = map(contents.read, result[column].tolist())
        if decode:
            result[column] = map(bytes.decode, result[column], repeat("utf-8"), repeat("surrogateescape"))
    return result


def named_tuples(kind: type[Any], *fields: Any) -> Iterator[Any]:
    return map(tuple.__new__, repeat(kind), zip(*fields))
