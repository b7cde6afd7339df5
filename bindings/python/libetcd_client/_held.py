"""The end of a `with` block around something that is held in etcd."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Iterator

from .errors import Error


@contextmanager
def leaving(exception: object, *losses: type[Error]) -> Iterator[None]:
    """Lets only a loss through, and only if the block has no exception, so that it never replaces Ctrl-C or a cancellation.

    After a failed request the library finishes the release in the background, and what a child has inherited stays with the parent.
    """
    try:
        yield
    except Error as error:
        if exception is None and isinstance(error, losses):
            raise
